import { InvalidArgumentError, type Command } from 'commander';
import type { Context } from './context';
import { check } from './verbs/check';
import { leader, transferLeader } from './verbs/leader';
import { FENCING_WARNING, closeSession } from './verbs/session-close';
import { sessions } from './verbs/sessions';
import { top } from './verbs/top';

/** Declares `grove check`, `sessions`, `session`, `leader` and `top`. */

const superuserForm = `
Where the replicas have a superuser it alone may ask: --auth digest:USER:PASSWORD, or its certificate.`;

const checkForm = `
Asks every replica at once, those that --endpoints leaves out too, for 2 seconds each. It works without a leader, and with replicas that hang.
It judges: replicas that are down, hang, are cut off, behind or differ; how often the leader changes; whether the next failure is borne; disks (slow, nearly full), memory, processors;
clocks; certificates; quotas, sessions, watches and connections near their limits; versions and the feature level.
It does not see whether there are backups (\`grove snapshot save\`).
Each finding has a name that stays, for scripts, and says what to do:
  PROBLEM  something does not work now
  warning  it will become a problem, or does with the next failure
  note     good to know
${superuserForm}
Exit code: 0 no PROBLEM; 1 there is one, or nobody may be asked.
Examples:
  grove check
  grove check --json | jq -r '.findings[] | select(.severity != "note") | .name'`;

const sessionsForm = `
  ADDRESS   the client's host:port, or its host alone while it is not connected
  REPLICA   where it is connected, or was last
  CLIENT    grpc, zookeeper; - without a stream: it uses single calls, as RecipeService's clients do, or has gone and will expire
  SILENT    how long it has not been heard; at TIMEOUT its session ends, and all that it owns is deleted
  WAITING   its requests without an answer
  OWNS      its ephemeral znodes: locks, places in queues, registrations
\`grove session close ID\` ends a session. To stop its client instead: \`ss -tnp | grep PORT\` on its host finds the process.
${superuserForm}
Examples:
  grove sessions                    everybody
  grove sessions /locks             who holds or waits for a lock
  grove sessions --json | jq -r '.[].address' | cut -d: -f1 | sort | uniq -c | sort -n
                                    sessions of each host`;

const sessionCloseForm = `
Deletes the session's ephemeral znodes; its client gets SESSIONEXPIRED. \`grove sessions\` and \`grove holders\` show session ids.
Warning: ${FENCING_WARNING}
Requires a superuser if the cluster has one, or an access policy.
Exit code: 0 closed; 1 no such session, not permitted, or no leader.
Example:
  grove session close 4711`;

const topForm = `
Of the last half minute to minute, from every replica that answers. Of much traffic a sample is counted: the rates are right to a few percent.
  REPLICA   where the client is connected
  SESSIONS  \`grove sessions\` says what they own
${superuserForm}
Examples:
  grove top                         the 10 clients and the 10 paths with most requests
  watch -n 5 grove top              again and again
  grove top --json | jq -r '.paths[0].path'`;

const leaderForm = `
With a number that replica leads then, otherwise the voter that is least behind. Clients notice nothing but a pause of milliseconds.
A replica that is stopped in order hands over by itself: this is for work on a machine that stays up, or to keep the leader near its clients.
${superuserForm}
Examples:
  grove leader                      who leads
  grove leader transfer 2           replica 2 takes over`;

export function addDiagnosisCommands(
  program: Command,
  verb: (work: (context: Context, ...args: never[]) => Promise<unknown>) => (...args: unknown[]) => Promise<void>,
): void {
  program
    .command('check')
    .description('look the cluster over, and say what is wrong and what to do')
    .addHelpText('after', checkForm)
    .action(verb(check));
  program
    .command('sessions [path]')
    .description('list the clients of the cluster, where they are and what they own; with a path those who own something there')
    .addHelpText('after', sessionsForm)
    .action(verb(sessions));
  program
    .command('session')
    .description("manage other clients' sessions")
    .command('close')
    .argument('<id>', 'session id', sessionIdOf)
    .description('close a session, which releases its locks and deletes its ephemeral znodes')
    .addHelpText('after', sessionCloseForm)
    .action(verb(closeSession));
  const leading = program.command('leader').description('tell which replica leads, or let another one').action(verb(leader));
  leading
    .command('transfer')
    .argument('[replica]', 'its number', replicaOf)
    .description('let another replica lead')
    .addHelpText('after', leaderForm)
    .action(verb(transferLeader));
  program
    .command('top')
    .description('show which clients and which paths read and write most')
    .option('-n, --count <number>', 'so many of each', countOf, 10)
    .addHelpText('after', topForm)
    .action(verb(top));
}

function replicaOf(text: string): number {
  const replica = Number(text);
  if (!Number.isInteger(replica) || replica < 1) throw new InvalidArgumentError(`'${text}' is no number of a replica`);
  return replica;
}

function sessionIdOf(text: string): number {
  const id = /^(\d+|0x[\da-f]+)$/i.test(text) ? Number(text) : 0;
  if (!Number.isSafeInteger(id) || id < 1) throw new InvalidArgumentError('expected a session id, as `grove sessions` prints it');
  return id;
}

function countOf(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > 100) throw new InvalidArgumentError('a whole number from 1 to 100');
  return count;
}
