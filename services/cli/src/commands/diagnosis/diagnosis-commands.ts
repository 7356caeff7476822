import { InvalidArgumentError, type Command } from 'commander';
import { durationIn } from '../../input/duration';
import { FENCING_WARNING } from '../../output/help-constants';
import { lazily, type ToAction } from '../declaration';

const check = lazily(async () => (await import('./check.ts')).check);
const leader = lazily(async () => (await import('./leader.ts')).leader);
const transferLeader = lazily(async () => (await import('./leader.ts')).transferLeader);
const closeSession = lazily(async () => (await import('./session-close.ts')).closeSession);
const sessions = lazily(async () => (await import('./sessions.ts')).sessions);
const status = lazily(async () => (await import('./status.ts')).status);
const top = lazily(async () => (await import('./top.ts')).top);
const showVersions = lazily(async () => (await import('./version.ts')).showVersions);

/** Declares `grove status`, `check`, `sessions`, `session`, `leader`, `top` and `version`. */

const DAY_MS = 86_400_000;

const superuserHelp = `
If the cluster has a superuser, this command requires the superuser's credentials (--auth digest:USER:PASSWORD)
or client certificate.`;

const ownViewHelp = `
If the cluster has a superuser, other callers must authenticate, and see only their own identity's part.`;

const checkHelp = `
Queries all replicas in parallel, with a timeout of 2 seconds each. One reachable replica is enough, because it
relays the queries to the other members. Works without a leader and with unresponsive replicas.

Checks for:
  - replicas that are down, hung, partitioned, lagging or diverged
  - frequent leader changes, and whether the cluster can tolerate another failure
  - slow or nearly full disks, memory pressure and CPU load
  - clock skew, expiring certificates, and missing TLS or access control
  - quotas, sessions, watches and connections near their limits
  - replicas that run different versions, and a feature level that can be raised (see \`grove member raise\`)
  - backups that are out of date, or not configured (--backup-url or --scheduled-backup-max-age-hours)

Each finding has a stable name for scripts, a remedy and a severity:
  PROBLEM  something is failing now
  warning  something will fail soon, or after the next failure
  note     informational
${ownViewHelp}

Exit codes: 0 no PROBLEM; 1 at least one PROBLEM, or permission denied.

Examples:
  grove check
  grove check --json | jq -r '.findings[] | select(.severity != "note") | .name'`;

const sessionsHelp = `
Columns:
  CLIENT NAME the name that the client chose, by default HOST/PROGRAM[PID]; in a pipe, use clientName of --json
  IDENTITY    the names under which the session has authenticated; in a pipe, use identities of --json
  ADDRESS     the client's host:port, or only its host while it is disconnected
  REPLICA     the replica that the client is or was last connected to
  CLIENT      the protocol, grpc or zookeeper; "-" if the client uses unary calls (such as RecipeService) or has
              disconnected
  IDLE        time since the client's last activity; when it reaches TIMEOUT, the session expires and its
              ephemeral znodes are deleted
  PENDING     number of pending requests
  EPHEMERALS  ephemeral znodes, such as lock nodes and service registrations

To end a session, run \`grove session close ID\`. To stop its client instead, take the process ID from its name,
or find the process with \`ss -tnp | grep PORT\` on the client's host.
${ownViewHelp}

Examples:
  grove sessions                    list all sessions
  grove sessions /locks             list the sessions that hold or wait for a lock under /locks
  grove sessions --json | jq -r '.[].address' | cut -d: -f1 | sort | uniq -c | sort -n
                                    count the sessions of each host`;

const sessionCloseHelp = `
The session's requests and renewals are refused at once. If it has ephemeral znodes, the command then waits
about one session timeout, until none of its locks is valid. Then they are deleted, and its client gets
SESSIONEXPIRED. Ctrl-C ends only the wait. To find session IDs, use \`grove sessions\` or \`grove holders\`.

With --user, all sessions of that user are closed. For a user with a password, its watch streams end too.
Clients that still have a valid credential log in again, so change a leaked password instead.

Warning for --force: ${FENCING_WARNING}

If the cluster has a superuser or an access policy, you must be a superuser, or have the session's identity.

Exit codes: 0 closed; 1 no such session, permission denied, or no leader.

Example:
  grove session close 4711`;

const topHelp = `
Shows request rates over the last 30 to 60 seconds, from all reachable replicas. Heavy traffic is sampled, so
the rates are accurate to within a few percent.

Columns:
  CLIENT NAME the name that the client chose, by default HOST/PROGRAM[PID]; in a pipe, use clientName of --json
  REPLICA     the replica that the client is connected to
  SESSIONS    a client's session IDs (see \`grove sessions\`), or the number of an identity's sessions
  DELAYED/S   requests that waited for the identity's window or rate limit
  REJECTED/S  requests and new sessions that exceeded a limit
${ownViewHelp}

Examples:
  grove top                         show the 10 busiest clients and paths
  grove top --watch --interval 5s   refresh every 5 seconds
  grove top --json | jq -r '.paths[0].path'`;

const leaderHelp = `
Transfers leadership to the given replica, or by default to the most up-to-date voter. Clients see only a pause
of a few milliseconds.

A leader transfers leadership automatically during a graceful shutdown. Use this command before maintenance on
a machine whose replica keeps running. If the replicas have --preferred-leaders, leadership returns to a more
preferred replica after 10 seconds.
${superuserHelp}

Examples:
  grove leader                      show the leader
  grove leader transfer 2           make replica 2 the leader`;

export function addDiagnosisCommands(program: Command, toAction: ToAction): void {
  program
    .command('status')
    .description(
      "show each member's role, log indexes, data checksum (digest) and cluster ID; exits with code 1 if any endpoint is unreachable or not up",
    )
    .action(toAction(status));
  program.command('check').description('check cluster health and suggest remedies').addHelpText('after', checkHelp).action(toAction(check));
  program
    .command('sessions [path]')
    .description('list client sessions; if a path is given, list only the sessions that own ephemeral znodes under it')
    .option('--user <name>', 'list only the sessions of a user, or of an identity such as oidc:alice')
    .addHelpText('after', sessionsHelp)
    .action(toAction(sessions));
  program
    .command('session')
    .description("manage other clients' sessions")
    .command('close')
    .argument('[id]', 'session ID', parseSessionId)
    .option('--user <name>', 'close all sessions of a user, or of an identity such as oidc:alice')
    .option('--force', 'release the locks at once, although their holder may still be running')
    .description('close a session, which releases its locks and deletes its ephemeral znodes')
    .addHelpText('after', sessionCloseHelp)
    .action(toAction(closeSession));
  const leading = program.command('leader').description('show the leader or transfer leadership').action(toAction(leader));
  leading
    .command('transfer')
    .argument('[replica]', 'ID of the new leader', parseReplicaId)
    .description('transfer leadership to another replica')
    .addHelpText('after', leaderHelp)
    .action(toAction(transferLeader));
  program
    .command('top')
    .description('show the busiest clients and paths')
    .option('-n, --count <number>', 'number of rows to show in each table', parseCount, 10)
    .option('-w, --watch', 'refresh until Ctrl-C; appends to a pipe, and prints one line per sample with --json')
    .option(
      '--interval <duration>',
      'with --watch: time between samples; a bare number is seconds (default: 2s)',
      durationIn({ unit: 's', maxMs: DAY_MS }),
    )
    .addHelpText('after', topHelp)
    .action(toAction(top));
  program
    .command('version')
    .description("print the CLI's version, and the version and feature level of each reachable replica")
    .option('--client', 'do not contact the cluster')
    .action(toAction(showVersions, 'offline'));
}

function parseReplicaId(text: string): number {
  const replica = Number(text);
  if (!Number.isInteger(replica) || replica < 1) throw new InvalidArgumentError(`'${text}' is not a replica ID.`);
  return replica;
}

function parseSessionId(text: string): number {
  const id = /^(\d+|0x[\da-f]+)$/i.test(text) ? Number(text) : 0;
  if (!Number.isSafeInteger(id) || id < 1) throw new InvalidArgumentError('Expected a session ID as printed by `grove sessions`.');
  return id;
}

function parseCount(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > 100) throw new InvalidArgumentError('Expected an integer from 1 to 100.');
  return count;
}
