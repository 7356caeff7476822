import { setTimeout as pause } from 'node:timers/promises';
import { connect } from '@grove/typescript';
import { znodePaths } from '../workloads';
import { FleetSession, TICK_MS } from './fleet-session';
import type { FleetJob, FleetStep, GeneratorCommand, JobReport } from './job';
import { MultiplexedConnections } from './multiplexed-connections';

const SESSIONS_PER_CONNECTION = 1_000;
/** The rate of changes is chosen to produce this many events per second. */
const EVENTS_PER_SECOND = 2_000;
/** As in the client, a tick that is later than this does not check timeouts. */
const LATE_TICK_MS = 250;
const POLL_MS = 20;
const SETTLE_MS_MAX = 90_000;

/**
 * Opens the sessions, then changes the watched znodes until the command `stop`. After each `next`, which follows a fault, it reports once
 * every session has restored its watches.
 */
export async function fleet(
  job: FleetJob,
  report: (message: JobReport) => void,
  command: () => Promise<GeneratorCommand>,
): Promise<JobReport> {
  const step = (name: FleetStep, ...values: number[]): void => report({ type: 'step', name, values });
  const { paths } = znodePaths(100);
  const writer = await connect({ endpoints: [...job.endpoints] });
  const sessions = await open(job, paths);
  const changes = new Map<string, number>();
  const stopping = new AbortController();
  const writing = (async (): Promise<void> => {
    const intervalMs = (1_000 * job.sessions * job.watchesEach) / paths.length / EVENTS_PER_SECOND;
    for (let n = 0; !stopping.signal.aborted; n++) {
      const path = paths[(n * 37) % paths.length] ?? '';
      await Promise.all([writer.setData(path, String(n)), pause(intervalMs)]);
      changes.set(path, (changes.get(path) ?? 0) + 1);
    }
  })();
  const sum = (valueOf: (session: FleetSession) => number): number => sessions.reduce((all, session) => all + valueOf(session), 0);
  step('open');
  const [openMs, pingsBefore] = [performance.now(), sum(({ pings }) => pings)];
  let next = await command();
  const pingRate = ((sum(({ pings }) => pings) - pingsBefore) * 1_000) / (performance.now() - openMs);
  for (; next === 'next'; next = await command()) {
    await settled(sessions);
    step('reconnected');
  }
  stopping.abort();
  await writing;
  for (const session of sessions) session.sync();
  await settled(sessions);
  const expected = ({ paths: own }: FleetSession): number => own.reduce((all, path) => all + (changes.get(path) ?? 0), 0);
  const wrong = sum((session) => {
    const surplus = session.events - expected(session);
    // Expiry explains missing events and failed requests, but nothing else.
    return session.repeats + (session.isExpired ? Math.max(0, surplus) : Math.abs(surplus) + session.failedRequests);
  });
  step(
    'checked',
    sessions.filter(({ isExpired }) => isExpired).length,
    sum((session) => (session.isExpired ? 0 : expected(session))),
    wrong,
    pingRate,
    sum(({ timeouts }) => timeouts),
    sum(({ evictions }) => evictions),
  );
  return { type: 'done' };
}

async function open({ endpoints, sessions: count, watchesEach }: FleetJob, paths: readonly string[]): Promise<FleetSession[]> {
  const sessions: FleetSession[] = [];
  while (sessions.length < count) {
    const connections = new MultiplexedConnections(endpoints);
    const batch = Array.from({ length: Math.min(SESSIONS_PER_CONNECTION, count - sessions.length) }, (_, n) => {
      const first = (sessions.length + n) * watchesEach;
      const own = Array.from({ length: watchesEach }, (_path, k) => paths[(first + k) % paths.length] ?? '');
      return new FleetSession(connections, own);
    });
    sessions.push(...batch);
    startTicks(batch);
    await settled(batch);
  }
  return sessions;
}

function startTicks(sessions: readonly FleetSession[]): void {
  const dueMs = new Float64Array(sessions.length);
  let lastMs = performance.now();
  setInterval(() => {
    const nowMs = performance.now();
    const isLate = nowMs - lastMs > TICK_MS + LATE_TICK_MS;
    lastMs = nowMs;
    for (let at = 0; at < dueMs.length; at += 1) if (nowMs >= (dueMs[at] ?? 0)) dueMs[at] = sessions[at]?.tick(nowMs, isLate) ?? 0;
  }, TICK_MS);
}

async function settled(sessions: readonly FleetSession[]): Promise<void> {
  const endMs = performance.now() + SETTLE_MS_MAX;
  do await pause(POLL_MS);
  while (!sessions.every(({ isSettled }) => isSettled) && performance.now() < endMs);
  const left = sessions.filter(({ isSettled }) => !isSettled).length;
  if (left > 0) throw new Error(`${left} sessions are not connected after ${SETTLE_MS_MAX / 1000} s`);
}
