import { buildShim } from '../cluster/power-loss';
import { pause } from '../cluster/until';
import { allServe, endpointOf, withClusters } from './clusters';
import { runInHub } from './hub';
import { STEP_MS, type ProbedWrite } from './load/job';
import { nowOfMachineMs } from './load/machine-clock';
import { resultOf, runJob, type GeneratorOptions } from './load/start-generator';
import { TIMELINE, type Row } from './report';
import { diskStalls, linkStalls, SLOW_LINK_SELECTOR } from './stalls';
import { Figures, type Suite, type SuiteContext } from './suite';
import { Namespaces, namespacesMissing, isInHub } from './targets/namespaces';
import { SERVERS, type RunningTarget } from './targets/target';

const ROUNDS = 20;
/** Number of rounds for systems other than Grove. They get fewer rounds because a round can take 30 s and their results vary less. */
const PEER_ROUNDS = 5;
const QUICK_ROUNDS = 2;
/**
 * The write rate: one write every 5 ms, which is also the measurement's resolution. A higher rate would distort the result on a busy
 * machine.
 */
const WRITES_PER_SECOND = 200;
const DATA_BYTES = 100;
const BEFORE_MS = 1_500;
const AFTER_MS = 500;
/** Recovery times are capped at this value. */
const RECOVERY_MS_MAX = 30_000;
const TIMELINE_FROM_MS = -1_000;
const TIMELINE_TO_MS = 3_000;

interface Fault {
  readonly name: string;
  begin(target: RunningTarget, victim: number): Promise<void> | void;
  end(target: RunningTarget, victim: number): void;
}

const KILL: Fault = { name: 'leader kill -9', begin: (target, victim) => target.kill(victim), end: () => undefined };
const STOP: Fault = {
  name: 'leader SIGSTOP',
  begin: (target, victim) => target.signal(victim, 'SIGSTOP'),
  end: (target, victim) => target.signal(victim, 'SIGCONT'),
};
const DISK: Fault = {
  name: 'leader disk hangs',
  begin: (target, victim) => target.delaySyncs?.(victim, Infinity),
  end: (target, victim) => target.delaySyncs?.(victim, 0),
};
const PARTITION = 'leader cut off';

/** Measures the time from leader failure until a newly sent write succeeds, and the write rate around the failure. See also stalls.ts. */
export const recoverySuite: Suite = {
  summary: 'failover time after the leader fails (20 rounds; 5 for other systems); client stalls with slow disks or links (3 rounds)',
  targets: ['grove', 'baseline', 'grove-zookeeper', 'zookeeper', 'etcd'],
  async run(context) {
    const generator = { unaryGenerator: null, signal: context.signal };
    if (isInHub()) return await networkSuite(context, generator);
    const chosen = [KILL, STOP, DISK].filter(({ name }) => name.includes(context.only));
    const rows: Row[] = [];
    if (chosen.length > 0) rows.push(...(await localSuite(chosen, context, generator)));
    if (PARTITION.includes(context.only)) rows.push(...(await networkFault(PARTITION, context)));
    rows.push(...(await diskStalls(context)));
    if (SLOW_LINK_SELECTOR.includes(context.only)) rows.push(...(await networkFault(SLOW_LINK_SELECTOR, context)));
    if (rows.length === 0) throw new RangeError(`no fault matches "${context.only}"`);
    return rows;
  },
};

function localSuite(faults: readonly Fault[], context: SuiteContext, generator: GeneratorOptions): Promise<Row[]> {
  const shim = faults.includes(DISK) ? buildShim() : null;
  return withClusters({ ...context, start: shim === null ? {} : { shim } }, (running) => faultsInTurn(faults, running, context, generator));
}

/** Runs the one network fault that `networkFault` selected. */
async function networkSuite(context: SuiteContext, generator: GeneratorOptions): Promise<Row[]> {
  const namespaces = await Namespaces.make();
  try {
    if (context.only === SLOW_LINK_SELECTOR) return await linkStalls(context, namespaces);
    const fault: Fault = {
      name: PARTITION,
      begin: (_target, victim) => namespaces.cutOff(victim),
      end: (_target, victim) => namespaces.heal(victim),
    };
    return await withClusters({ ...context, start: { hosts: namespaces.hosts } }, (running) =>
      faultsInTurn([fault], running, context, generator),
    );
  } finally {
    namespaces.close();
  }
}

/** Runs one network fault in the hub, or skips it if namespaces are unavailable. */
async function networkFault(fault: string, context: SuiteContext): Promise<Row[]> {
  const missing = namespacesMissing();
  if (missing === null) return await runInHub('recovery', { ...context, only: fault });
  context.log(`${fault}: SKIPPED: ${missing}`);
  return [];
}

async function faultsInTurn(
  faults: readonly Fault[],
  running: readonly RunningTarget[],
  context: SuiteContext,
  generator: GeneratorOptions,
): Promise<Row[]> {
  const figures = new Figures('recovery', context.log);
  for (const { protocol, endpoints } of running) {
    await resultOf(
      'filled',
      { type: 'fill', protocol, endpoints, root: '/probe', from: 0, to: 1, perParent: 0, dataBytes: DATA_BYTES },
      generator,
    );
  }
  const roundsOf = ({ name }: RunningTarget): number =>
    context.rounds ?? (context.quick ? QUICK_ROUNDS : name === 'grove' ? ROUNDS : PEER_ROUNDS);
  for (const fault of faults) {
    let able = running.filter((target) => fault !== DISK || target.delaySyncs !== null);
    for (const target of running) {
      if (able.includes(target)) continue;
      const reason =
        target.name === 'etcd' ? 'Go makes system calls directly, bypassing the preloaded library' : 'the library could not be built';
      context.log(`${fault.name}  ${target.name}: SKIPPED: ${reason}`);
    }
    for (let round = 1; round <= Math.max(0, ...able.map(roundsOf)); round++) {
      figures.round = round;
      for (const target of able) {
        if (round > roundsOf(target)) continue;
        try {
          await oneRound(fault, target, figures, generator);
        } catch (error) {
          context.signal.throwIfAborted();
          // This target's servers are in an unknown state after the failure, so exclude the target from the remaining rounds.
          able = able.filter((one) => one !== target);
          context.failed(`${fault.name}  ${target.name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
        }
      }
    }
  }
  return figures.rows(['time to the next accepted write']);
}

async function oneRound(fault: Fault, target: RunningTarget, figures: Figures, generator: GeneratorOptions): Promise<void> {
  await allServe(target);
  const victim = await target.leader();
  const survivors = SERVERS.filter((server) => server !== victim).map((server) => endpointOf(target, server));
  let faultMs = 0;
  let inForceMs = 0;
  let accepted: readonly ProbedWrite[] = [];
  const { promise: recovery, resolve: recovered } = Promise.withResolvers<void>();
  let failed: (error: unknown) => void = () => undefined;
  const failure = new Promise<never>((_, reject) => (failed = reject));
  const disturb = async (sendCommand: (word: 'next' | 'stop') => void): Promise<void> => {
    await pause(BEFORE_MS);
    faultMs = nowOfMachineMs();
    await fault.begin(target, victim);
    inForceMs = nowOfMachineMs();
    sendCommand('next');
    await Promise.race([recovery, pause(RECOVERY_MS_MAX)]);
    // Keep the writes running until the end of the period that the timeline chart covers.
    await pause(Math.max(AFTER_MS, faultMs + TIMELINE_TO_MS + STEP_MS - nowOfMachineMs()));
    sendCommand('stop');
  };
  const job = {
    type: 'probe',
    protocol: target.protocol,
    endpoints: survivors,
    dataBytes: DATA_BYTES,
    writesPerSecond: WRITES_PER_SECOND,
  } as const;
  try {
    const probing = runJob(job, generator, (report, sendCommand) => {
      if (report.type === 'probing') disturb(sendCommand).catch(failed);
      if (report.type === 'recovered') recovered();
      if (report.type === 'probed') accepted = report.accepted;
    });
    await Promise.race([probing, failure]);
  } finally {
    fault.end(target, victim);
    if (target.pids.length < SERVERS.length) target.restart(victim);
  }
  note(figures, fault, target, accepted, faultMs, inForceMs);
}

/**
 * Records the results of one round. Injecting a fault takes a few milliseconds: writes sent during the injection are ignored, but recovery
 * time is measured from the start of the injection.
 */
function note(
  figures: Figures,
  { name }: Fault,
  target: RunningTarget,
  accepted: readonly ProbedWrite[],
  faultMs: number,
  inForceMs: number,
): void {
  const after = accepted.filter(({ sentMs }) => sentMs > inForceMs).map(({ answeredMs }) => answeredMs - faultMs);
  figures.record(name, target.name, 'time to the next accepted write', 'ms', Math.min(RECOVERY_MS_MAX, ...after));
  // Also measure the longest gap between successful writes, because writes can stall again after the first one succeeds.
  const responseTimes = [0, ...after.sort((a, b) => a - b)];
  const gaps = responseTimes.slice(1).map((ms, n) => ms - (responseTimes[n] ?? 0));
  figures.note(name, target.name, 'longest time without an accepted write', 'ms', gaps.length === 0 ? RECOVERY_MS_MAX : Math.max(...gaps));
  for (let from = TIMELINE_FROM_MS; from < TIMELINE_TO_MS; from += STEP_MS) {
    const count = accepted.filter(({ answeredMs }) => answeredMs - faultMs >= from && answeredMs - faultMs < from + STEP_MS).length;
    figures.note(name, target.name, `${TIMELINE}${from}`, 'writes/100 ms', count);
  }
}
