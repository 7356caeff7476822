import type { KnownSession, ProbedReplica } from '@grove/diagnosis';
import { fullPath, pathInChroot } from '../../client/chroot';
import type { Context } from '../../client/context';
import { CLIENT_NAME_HEADING, clientNameCell } from '../../diagnostics/client-name-column';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { replicaLabel } from '../../diagnostics/replica-label';
import { CliError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, table } from '../../output/format';
import { knownSessions, type KnownSessions } from '../../diagnostics/list-sessions';
import { sessionsOfUser } from '../../diagnostics/sessions-of-user';
import { unlessInterrupted } from '../../output/interrupt';
import { requireSuperuser } from './check';

/** Number of ephemeral znode paths shown for each session in table output. JSON output has up to 100 paths per session. */
const PATHS_SHOWN = 3;

/** Prints the sessions and their ephemeral znodes. With a path, prints only sessions that own an ephemeral znode at or below it. */
export async function sessions(context: Context, path: string | undefined, { user }: { readonly user?: string } = {}): Promise<void> {
  const { terminal } = context;
  if (path !== undefined) checkPath(path);
  const { sessions: all, missing } = await unlessInterrupted(terminal, everySession(context, path));
  const found = user === undefined ? all : sessionsOfUser(all, user);
  if (context.output === 'json') terminal.out(json(found.map(asJson)));
  else terminal.out(found.length === 0 ? 'no sessions\n' : table([headings(context), ...found.map((each) => row(context, each))]));
  for (const each of missing) {
    terminal.note(
      `grove: ${replicaLabel(each)}: ${each.silence?.reason ?? 'no response'}; for clients connected to this replica, only the host is shown`,
    );
  }
}

export async function everySession(context: Context, path: string | undefined): ReturnType<typeof knownSessions> {
  const probed = await probeAllReplicas(context, 'status');
  const known = await sessionsInChroot(context, probed, path);
  if (known.missing.length === probed.length) {
    requireSuperuser(context, known.missing);
    throw new CliError(
      `could not list sessions from any replica: ${known.missing.map((each) => `${replicaLabel(each)} (${each.silence?.reason ?? 'no response'})`).join(', ')}`,
    );
  }
  if (known.isPartial) context.terminal.note('grove: you are not a superuser, so this covers only the sessions of your own identity');
  return known;
}

/** A session belongs to the cluster, so a chroot hides only its ephemeral znodes outside the chroot. */
async function sessionsInChroot(context: Context, probed: readonly ProbedReplica[], path: string | undefined): Promise<KnownSessions> {
  const list = (below?: string): Promise<KnownSessions> =>
    knownSessions(context, probed, below === undefined ? {} : { owningBelow: fullPath(context, below) });
  const listed = await list(path);
  if (context.chroot === '/') return listed;
  const owning = path === undefined ? await list('/') : listed;
  const owners = new Map(owning.sessions.map((session) => [session.sessionId, session]));
  return {
    sessions: listed.sessions.map((session) => {
      const { ephemerals = 0, paths = [] } = owners.get(session.sessionId) ?? {};
      return { ...session, ephemerals, paths: paths.flatMap((each) => pathInChroot(context, each) ?? []) };
    }),
    missing: [...new Map([...listed.missing, ...owning.missing].map((each) => [replicaLabel(each), each])).values()],
    isPartial: listed.isPartial,
  };
}

function headings(context: Context): string[] {
  const name = clientNameCell(context, CLIENT_NAME_HEADING);
  return [
    'SESSION',
    ...name,
    ...(context.terminal.isInteractive ? ['IDENTITY'] : []),
    'ADDRESS',
    'REPLICA',
    'CLIENT',
    'TIMEOUT',
    'IDLE',
    'PENDING',
    'WATCHES',
    'EPHEMERALS',
  ];
}

function row(context: Context, session: KnownSession): string[] {
  const { sessionId, clientName, address, replica, protocol, timeoutMs, silentMs, outstandingRequests, watches, ephemerals, paths } =
    session;
  const names = session.identities?.filter((identity) => !/^(ip|super):/.test(identity)) ?? [];
  const shown = paths.slice(0, PATHS_SHOWN).join(' ');
  const more = ephemerals > PATHS_SHOWN ? ` and ${ephemerals - PATHS_SHOWN} more` : '';
  return [
    String(sessionId),
    ...clientNameCell(context, clientName),
    ...(context.terminal.isInteractive ? [names.join(', ') || '-'] : []),
    address || '-',
    String(replica ?? '-'),
    protocol || '-',
    secondsText(timeoutMs),
    silentMs === null ? '-' : secondsText(silentMs),
    String(outstandingRequests),
    String(watches),
    ephemerals === 0 ? '-' : `${shown}${more}`,
  ];
}

function secondsText(ms: number): string {
  return `${Number((ms / 1_000).toFixed(1))} s`;
}

function asJson({ sessionId, address, replica, protocol, clientName, identities, ...otherFields }: KnownSession): unknown {
  return {
    session: sessionId,
    address: address || null,
    replica,
    protocol: protocol || null,
    ...otherFields,
    clientName: clientName ?? null,
    identities: identities ?? [],
  };
}
