import { setTimeout as sleep } from 'node:timers/promises';
import type { ImportedSession } from '@grove/wire';
import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import type { RunReport } from '../run/run-report';
import { counted } from '../wording';

/** ZooKeeper expires sessions once per tick, and the shortest timeout is two ticks by default. */
const EXPIRY_FACTOR = 1.5;
const POLL_MS = 250;

/**
 * Reports how many sessions have come back. ZooKeeper's files do not show a reconnection, but a session that outlives its timeout, or is
 * closed before it could expire, must have had one. Throws if sessions were watched and none is left.
 */
export async function reportReturnedSessions(
  { context, report, signal }: { context: Context; report: RunReport; signal: AbortSignal },
  state: ZooKeeperState,
  sessions: readonly ImportedSession[],
  { unfencedMs, startedMs }: { readonly unfencedMs: number; readonly startedMs: number },
  limitMs: number,
): Promise<void> {
  const watched = sessions.filter(({ timeoutMs }) => EXPIRY_FACTOR * timeoutMs <= limitMs);
  if (watched.length === 0) {
    if (sessions.length === 0 || limitMs === 0) return;
    const seconds = Math.ceil((EXPIRY_FACTOR * sessions.reduce((least, { timeoutMs }) => Math.min(least, timeoutMs), Infinity)) / 1000);
    report.event(
      'sessions',
      { sessions: sessions.length, returned: 0, ended: 0, unwatched: sessions.length },
      `Did not count the survivors of ${counted(sessions.length, 'imported session')}: that takes at least ${seconds} s, which exceeds --watch-sessions. Check that the clients have reconnected.`,
    );
    return;
  }
  const endMs = startedMs + EXPIRY_FACTOR * watched.reduce((longest, { timeoutMs }) => Math.max(longest, timeoutMs), 0);
  const closedEarly = new Set<bigint>();
  for (let isLast = false; !isLast;) {
    const leftSeconds = Math.max(0, Math.ceil((endMs - performance.now()) / 1000));
    context.terminal.progress(`watching ${counted(watched.length, 'session')} for ${leftSeconds} s; Ctrl-C exits …`);
    await sleep(POLL_MS, undefined, { signal });
    isLast = performance.now() >= endMs;
    await state.poll(signal);
    const elapsedMs = performance.now() - unfencedMs;
    for (const { id, timeoutMs } of watched) if (elapsedMs < timeoutMs && state.session(id) === null) closedEarly.add(id);
  }
  const returned = watched.filter(({ id }) => closedEarly.has(id) || state.session(id) !== null).length;
  const unwatched = sessions.length - watched.length;
  const others = unwatched === 0 ? '' : ` The timeouts of ${unwatched} more exceed --watch-sessions.`;
  report.event(
    'sessions',
    { sessions: sessions.length, returned, ended: watched.length - returned, unwatched },
    `${returned} of ${counted(watched.length, 'imported session')} came back to ZooKeeper.${others}`,
  );
  if (returned === 0) throw new OperatorError('no client has resumed its session; check that the clients can reach ZooKeeper');
}
