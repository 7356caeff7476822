import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildShim } from '../../cluster/power-loss';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { allServe, installed, withClusters } from '../clusters';
import { runInHub } from '../hub';
import type { Suite, SuiteContext } from '../suite';
import { isInHub, Namespaces, namespacesMissing } from '../targets/namespaces';
import { SERVERS, type RunningTarget, type TargetName, type TargetOptions } from '../targets/target';
import { CuratorHolders } from './curator-holders';
import { chooseFaults, nameOf, type Fault } from './faults';
import type { Holders } from './holders';
import { NativeHolders } from './native-holders';
import { disturbancesTable, progressOf, rowsOf, slowestWriteMs, SUITE, type Measurement } from './results';

const ROUNDS = 3;
const SESSION_SECONDS = 30;
/** The holders are observed for this long after everything has recovered, because a server can disconnect them after a fault has ended. */
const AFTER_MS = 1_000;
/** A fault that delays writes must delay one by this long, or by half of its duration if that is shorter. */
const EVIDENT_DELAY_MS = 1_000;

/** The variant of a target that Curator can connect to. */
const WITH_ZOOKEEPER_PORT: Partial<Record<TargetName, TargetName>> = { grove: 'grove-zookeeper', baseline: 'baseline-zookeeper' };

/** Holders, the endpoints of their protocol by server, and the target under which they are reported. */
interface Clients {
  readonly name: TargetName;
  readonly holders: Holders;
  readonly endpoints: readonly string[];
}

/** What all targets of a run share. */
interface Setup {
  readonly context: SuiteContext;
  readonly faults: readonly Fault[];
  readonly classPath: string;
  readonly namespaces: Namespaces | null;
  readonly start: Omit<TargetOptions, 'directory'>;
}

/** Counts what applications that hold a leadership notice of short faults. All servers have their default settings. */
export const disturbancesSuite: Suite = {
  summary: 'lost leaderships, disconnects and failed writes of Curator and native clients in short faults (3 rounds; requires a JDK)',
  targets: ['grove', 'baseline', 'zookeeper'],
  table: disturbancesTable,
  async run(context) {
    const chosen = chooseFaults(context);
    const jars = fetchedZooKeeper();
    if ('missing' in jars) throw new Error(`the ${SUITE} suite needs Curator: ${jars.missing}`);
    const targets = installed(context.targets, context.log);
    if (targets.length === 0) throw new Error('no target is installed');
    const noNamespaces = isInHub() ? null : namespacesMissing();
    if (!isInHub() && noNamespaces === null) return await runInHub(SUITE, { ...context, targets });

    const shim = buildShim();
    const missing = { shim: shim === null ? 'delaying syncs requires Linux and a C compiler' : null, namespaces: noNamespaces };
    const faults = chosen.filter((fault) => {
      const reason = fault.requires === undefined ? null : missing[fault.requires];
      if (reason !== null) context.log(`${nameOf(fault)}: SKIPPED: ${reason}`);
      return reason === null;
    });
    if (faults.length === 0) throw new Error('all selected faults were skipped');
    const namespaces = isInHub() ? await Namespaces.make() : null;
    const start = { uninstrumented: true, ...(shim !== null && { shim }), ...(namespaces !== null && { hosts: namespaces.hosts }) };
    const measurements: Measurement[] = [];
    try {
      // The targets run one after the other, because they share the namespaces that a fault cuts off.
      for (const name of targets) measurements.push(...(await measureTarget(name, { ...jars, context, faults, namespaces, start })));
    } finally {
      namespaces?.close();
    }
    return rowsOf(measurements);
  },
};

/** After an error, the state of the cluster is unknown, so this function returns the measurements up to that point. */
async function measureTarget(name: TargetName, setup: Setup): Promise<Measurement[]> {
  const { context, faults, start } = setup;
  const measurements: Measurement[] = [];
  const curator = new CuratorHolders(setup.classPath);
  const native = new NativeHolders();
  try {
    await withClusters({ ...context, targets: [WITH_ZOOKEEPER_PORT[name] ?? name], start }, async ([target]) => {
      if (target === undefined) return;
      const clients: Clients[] = [{ name: target.name, holders: curator, endpoints: target.endpoints }];
      if (target.nativeEndpoints !== undefined) clients.push({ name, holders: native, endpoints: target.nativeEndpoints });
      try {
        for (let round = 0; round < (context.rounds ?? (context.quick ? 1 : ROUNDS)); round++) {
          for (const fault of faults) measurements.push(...(await measureFault(fault, target, clients, setup)));
        }
      } finally {
        await native.close();
      }
    });
  } catch (error) {
    context.signal.throwIfAborted();
    context.failed(`${name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    curator.close();
  }
  return measurements;
}

/** Each measurement has new holders, because an earlier fault may have moved the previous ones to other servers. */
async function measureFault(fault: Fault, target: RunningTarget, clients: readonly Clients[], setup: Setup): Promise<Measurement[]> {
  const { signal, log, sessionSeconds = SESSION_SECONDS } = setup.context;
  const withEach = <T>(work: (each: Clients) => Promise<T>): Promise<T[]> => Promise.all(clients.map(work));
  const holdersRecover = async (): Promise<void> => {
    await withEach(({ holders }) => holders.recover());
  };
  const serversRecover = (): Promise<void> => allServe(target);

  signal.throwIfAborted();
  await serversRecover();
  const leader = await target.leader();
  const servers = [...SERVERS.filter((server) => server !== leader), leader];
  const sessionTimeoutMs = Math.round(sessionSeconds * 1_000);
  await withEach(({ holders, endpoints }) =>
    holders.start({ root: `/${randomUUID()}`, sessionTimeoutMs, endpoints: servers.map((server) => endpoints[server] ?? '') }),
  );
  if ((await target.leader()) !== leader) {
    log(`${nameOf(fault)}  ${target.name}: starting again, because the leader changed before the fault`);
    await withEach(({ holders }) => holders.stop());
    return await measureFault(fault, target, clients, setup);
  }

  await fault.inject({ target, servers, signal, namespaces: setup.namespaces, holdersRecover, serversRecover }, fault.seconds ?? 0);
  await serversRecover();
  await holdersRecover();
  await sleep(AFTER_MS, null, { signal });
  const measurements = await withEach(async ({ name, holders }) => ({
    fault: nameOf(fault),
    target: name,
    outcomes: await holders.stop(),
  }));
  for (const measurement of measurements) log(progressOf(measurement));

  const delayMs = Math.max(...measurements.map(slowestWriteMs));
  if (fault.delaysWrites && delayMs < Math.min(EVIDENT_DELAY_MS, ((fault.seconds ?? 0) * 1_000) / 2))
    throw new Error(`"${nameOf(fault)}" had no effect: the slowest write took ${Math.round(delayMs)} ms`);
  return measurements;
}
