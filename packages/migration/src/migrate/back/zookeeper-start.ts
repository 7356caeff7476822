import { setTimeout as sleep } from 'node:timers/promises';
import type { DirectoryListing } from '../../writing/directory-listing';
import { OperatorError } from '../../operator-error';
import type { PortAccess } from '../client-port/port-access';
import { tryOpeningSession } from '../client-port/port-session';
import { runOperatorCommand } from '../run/operator-command';
import { listAll } from '../source/source';
import type { Destination } from './destination';

const POLL_MS = 100;

/** Runs the start command, if there is one, and waits until every server serves. `before` lists the files while they were fenced. */
export async function awaitStart(
  destination: Destination,
  access: PortAccess,
  before: readonly DirectoryListing[],
  command: string | undefined,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const deadline = AbortSignal.timeout(timeoutMs);
  const ended = AbortSignal.any([signal, deadline]);
  let waitingFor = '--start-command has not exited';
  try {
    if (command !== undefined) await runOperatorCommand('--start-command', command, ended);
    for (;;) {
      const idle = await idleServers(destination, access, before, signal);
      if (idle.length === 0) return;
      waitingFor = `${idle.join(', ')} did not start serving; see ZooKeeper's log`;
      await sleep(POLL_MS, undefined, { signal: ended });
    }
  } catch (error) {
    throw deadline.aborted ? new OperatorError(`ZooKeeper was not confirmed as running within --start-timeout: ${waitingFor}`) : error;
  }
}

/** A server without a plaintext port shows its start by joining an election, or by logging a session that is opened for that purpose. */
async function idleServers(
  { source, evidence }: Destination,
  access: PortAccess,
  before: readonly DirectoryListing[],
  signal: AbortSignal,
): Promise<string[]> {
  // Without TLS options, an idle standalone server shows nothing but its open port.
  if (access.addresses.length === 0 && source.membership === null && (await evidence.observePorts()).state === 'running') return [];
  if (source.servers.some((_, at) => !evidence.canQuery(at))) await tryOpeningSession(access);
  const [zxids, listings, writers] = await Promise.all([
    evidence.servedZxids(),
    listAll(source, signal),
    Promise.all(source.servers.map((server) => server.logWriters())),
  ]);
  const hasStarted = (at: number): boolean => {
    if (evidence.canQuery(at)) return typeof zxids[at] === 'number';
    const [now, previous] = [listings[at], before[at]];
    return now?.epoch !== previous?.epoch || now?.logs.at(-1) !== previous?.logs.at(-1) || writers[at]?.length !== 0;
  };
  return source.servers.filter((_, at) => !hasStarted(at)).map(({ files }) => files.label);
}
