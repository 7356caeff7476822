import { renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readZooConfig } from '@grove/migration/internal/migrate/config/zoo-config';
import { digestIdentity } from '@grove/typescript';
import { MigrationError, ZooKeeperState, localServerFiles, membershipOf, type ServerFiles } from '@grove/migration';
import { logsAmong, snapshotsAmong, type ZxidFile } from '@grove/migration/internal/files/file-names';
import { FileReader } from '@grove/migration/internal/files/file-reader';
import { readSnapshot } from '@grove/migration/internal/files/snapshot-file';
import { Pacer } from '@grove/migration/internal/progress';
import { SnapshotBuilder } from '@grove/migration/internal/state/snapshot-builder';
import { SeededRandom } from '@grove/test-kit';
import type { ImportedSession, ImportedZnode } from '@grove/wire';
import { FatalProbeError, until } from '../../cluster/until';
import { sendFourLetterWord } from '../../cluster/zookeeper-server';
import { ZooKeeperEnsemble, type EnsembleMember } from '../ensemble';
import { clientViewOf, expectSameView, readClientView, type ClientView } from './client-view';
import { Follower } from './follower';
import { viewThroughGrove } from './grove-view';
import { Session } from './session';
import { KindLedger, OPEN_ACL, Workload } from './workload';

const WAIT_MS = 120_000;
/** The replies to wait for before and after each step of a fault. */
const PHASE_REPLIES = 400;
const SNAPSHOTS_CHECKED = 5;
const FAULTS = ['follower killed', 'leader killed', 'follower killed', 'leader killed', 'all killed', 'tail abandoned'] as const;

export interface HistoryReport {
  readonly fault: string;
  readonly znodes: number;
  readonly replies: number;
  readonly digests: number;
  /** The snapshots from which the tree was converted, and how many of them held later changes. */
  readonly snapshots: number;
  readonly fuzzySnapshots: number;
  /** The transactions that a final read took back. */
  readonly rolledBack: number;
  readonly reloads: number;
}

/** Runs random histories on one ensemble. Each adds a subtree, and then the whole tree is compared. */
export class Histories {
  private readonly ledger = new KindLedger();
  private readonly unreachable = new Set<EnsembleMember>();
  private servers: ServerFiles[] = [];

  private constructor(
    readonly ensemble: ZooKeeperEnsemble,
    private readonly usesNonAscii: boolean,
    private readonly isLegacy: boolean,
  ) {}

  /**
   * @param seed Chooses the servers' settings.
   * @param isLegacy True for ZooKeeper 3.4, which has no reconfiguration, containers or TTLs, and whose data does not list the members.
   */
  static async start(classPath: string, seed: number, isLegacy = false): Promise<Histories> {
    const random = new SeededRandom(seed, 1);
    const ensemble = await ZooKeeperEnsemble.start({
      classPath,
      stableLeader: true,
      config: ['snapCount=150', 'preAllocSize=256', 'reconfigEnabled=true', 'standaloneEnabled=false'],
      separatesLogs: (id) => id === 2,
      jvmOptions: () => [
        `-Dzookeeper.DigestAuthenticationProvider.superDigest=${digestIdentity('super', 'secret').id}`,
        `-Dzookeeper.snapshot.compression.method=${random.pick(['', 'gz', 'snappy'])}`,
        // Without its log as a source, a leader sends a snapshot to a follower that has missed more than 500 transactions.
        `-Dzookeeper.snapshotSizeFactor=${random.pick([-1, 100])}`,
        '-Dznode.container.checkIntervalMs=100',
        '-Dznode.container.maxPerMinute=1000000',
      ],
    });
    const histories = new Histories(ensemble, random.chance(0.25), isLegacy);
    histories.servers = await Promise.all(ensemble.members.map((member) => histories.filesOf(member)));
    return histories;
  }

  /** Throws if the conversion differs from ZooKeeper. */
  async run(seed: number, { throughGrove = false } = {}): Promise<HistoryReport> {
    const { ensemble } = this;
    const random = new SeededRandom(seed);
    const fault = FAULTS[seed % FAULTS.length] ?? 'leader killed';
    const endpoints = (): string[] => ensemble.running.map(({ endpoint }) => endpoint);
    const workload = new Workload(`/seed${seed}`, random.fork(), endpoints, this.ledger, this.usesNonAscii, this.isLegacy);
    const leader = await ensemble.untilServing();
    const firstZxid = await this.withSession(leader, async (session) => {
      await workload.prepare(session);
      if (random.chance(0.3) && !this.isLegacy) await reconfigure(session, leader);
      return (await session.call({ type: 'sync', path: '/' })).zxid;
    });
    let follower: Follower | null = null;
    let rolledBack: number;
    workload.start();
    try {
      await this.progress(workload);
      const membership = this.isLegacy ? membershipOf((await readZooConfig(leader.configFile)).properties) : null;
      follower = await Follower.load(this.servers, { membership });
      follower.start();
      await this.progress(workload);
      rolledBack = await this.inject(fault, workload, follower, random);
      await this.progress(workload);
    } finally {
      await workload.stop();
      await follower?.stop();
    }
    const checked = await this.compare(follower, workload, random, firstZxid, throughGrove);
    const { znodeCount: znodes, digestsVerified: digests } = follower.state;
    return { fault, znodes, replies: workload.replies, digests, ...checked, rolledBack, reloads: follower.reloads };
  }

  /** Returns the number of transactions that were rolled back. */
  private async inject(fault: (typeof FAULTS)[number], workload: Workload, follower: Follower, random: SeededRandom): Promise<number> {
    const { ensemble } = this;
    const leader = await ensemble.untilServing();
    const followers = ensemble.members.filter((member) => member !== leader);
    const victim = fault === 'all killed' ? random.pick(ensemble.members) : fault === 'follower killed' ? random.pick(followers) : leader;
    let rolledBack = 0;
    if (fault === 'follower killed' || fault === 'leader killed') await ensemble.stop(victim);
    else {
      if (fault === 'tail abandoned') await this.logOnLeaderOnly(leader, followers, follower);
      await ensemble.stopAll();
      await follower.stop();
      const before = follower.state.lastZxid;
      this.unreachable.add(victim);
      await follower.read('finalRead');
      const { lastZxid } = follower.state;
      if (lastZxid < workload.acknowledgedZxid) throw new Error(`the final read lacks the acknowledged zxid ${workload.acknowledgedZxid}`);
      if ((await follower.state.changedSinceFinalRead()).length > 0) throw new Error('a stopped server is reported to have changed');
      rolledBack = Math.max(0, before - lastZxid);
      this.unreachable.clear();
      follower.start();
      await this.restart(ensemble.members.filter((member) => member !== victim));
    }
    await ensemble.untilServing();
    await this.progress(workload);
    // A snapshot that the leader sends under load would be fuzzy too.
    await workload.stop();
    await this.restart([victim]);
    workload.start();
    return rolledBack;
  }

  /**
   * Starts servers with their newest fuzzy snapshots set aside, and waits until they serve. ZooKeeper's own replay of such a snapshot can
   * fail ("Failed to fetch acls") or drop a child of a re-created parent from the listings, and the server would be no reference any more.
   */
  private async restart(members: readonly EnsembleMember[]): Promise<void> {
    const hidden: string[] = [];
    for (const member of members) {
      const files = await this.filesOf(member);
      // A kill can leave a log without a header, with which ZooKeeper 3.5 does not start.
      const logs = logsAmong(await files.list()).map(({ name }) => files.locate(name));
      for (const path of logs) if (statSync(path).size === 0) rmSync(path);
      for (const snapshot of snapshotsAmong(await files.list()).reverse()) {
        const state = await stateOf(files, snapshot);
        if (state === 'exact') break;
        if (state === 'fuzzy') hidden.push(files.locate(snapshot.name));
      }
    }
    for (const path of hidden) renameSync(path, join(dirname(path), `hidden-${basename(path)}`));
    for (const member of members) this.ensemble.launch(member);
    await this.ensemble.untilServing();
    for (const path of hidden) renameSync(join(dirname(path), `hidden-${basename(path)}`), path);
  }

  /** Makes the leader log a write that no follower logs, and waits until the conversion has applied it. */
  private async logOnLeaderOnly(leader: EnsembleMember, others: readonly EnsembleMember[], follower: Follower): Promise<void> {
    const session = await Session.open(leader.endpoint, WAIT_MS);
    for (const member of others) await this.ensemble.suspend(member);
    void session.send({ type: 'create', path: '/abandoned', data: null, acl: OPEN_ACL, flags: 0 });
    await until('the conversion has read the uncommitted write', WAIT_MS, () => follower.state.znode('/abandoned'));
    session.disconnect();
  }

  private async compare(
    follower: Follower,
    workload: Workload,
    random: SeededRandom,
    firstZxid: number,
    throughGrove: boolean,
  ): Promise<Pick<HistoryReport, 'snapshots' | 'fuzzySnapshots'>> {
    const leader = await this.ensemble.untilServing();
    return this.withSession(leader, async (session) => {
      const expected = await until('ZooKeeper is idle', WAIT_MS, async () => {
        const open = await sessionsOf(leader);
        // Sessions with a short timeout expire soon, and reaping follows.
        if (open.some((id) => (workload.timeouts.get(id) ?? WAIT_MS) < WAIT_MS)) return null;
        const read = await readClientView(session);
        await follower.read('finalRead').catch((error: unknown) => {
          throw new FatalProbeError(String(error));
        });
        return read?.zxid === follower.state.lastZxid && open.join() === (await sessionsOf(leader)).join() ? { ...read, open } : null;
      });
      const check = (description: string, znodes: Iterable<ImportedZnode>, sessions: readonly ImportedSession[]): void => {
        this.expectSame(description, expected, [...znodes], sessions, workload);
      };
      const { state, tree } = follower;
      check('the followed state', state.znodes(), state.sessions());
      check("Grove's state machine", tree.imports.znodes(), tree.imports.sessions());
      const otherWarnings = state.warnings.filter((warning) => !/incomplete|partly written/.test(warning));
      if (otherWarnings.length > 0) throw new Error(otherWarnings.join('\n'));
      const counts = { snapshots: 0, fuzzySnapshots: 0 };
      for (const { servers, isFuzzy, name } of await this.snapshotChoices(firstZxid, random)) {
        const loaded = await ZooKeeperState.load(servers).catch((error: unknown) => {
          // The server has since received a snapshot in place of transactions.
          if (error instanceof MigrationError && error.message.includes('the snapshot is incomplete')) return null;
          throw error;
        });
        // Reaping may have continued.
        if (loaded?.lastZxid !== expected.zxid) continue;
        check(`the state loaded from ${name}`, loaded.znodes(), loaded.sessions());
        counts.snapshots += 1;
        if (isFuzzy) counts.fuzzySnapshots += 1;
      }
      if (throughGrove) expectSameView("Grove's ZooKeeper port", expected.view, await viewThroughGrove(follower.batches));
      return counts;
    });
  }

  private expectSame(
    description: string,
    expected: { readonly view: ClientView; readonly open: readonly bigint[] },
    znodes: readonly ImportedZnode[],
    sessions: readonly ImportedSession[],
    workload: Workload,
  ): void {
    expectSameView(description, expected.view, clientViewOf(znodes));
    const wrong = znodes.find((znode) => !this.ledger.isRight(znode));
    if (wrong !== undefined) throw new Error(`${description} has ${wrong.path} as a ${wrong.kind} znode with the TTL ${wrong.ttlMs}`);
    const ids = sessions.map(({ id }) => id).sort();
    if (ids.join() !== expected.open.join()) throw new Error(`${description} has the sessions ${ids.join()}, not ${expected.open.join()}`);
    const changed = sessions.find(({ id, timeoutMs }) => (workload.timeouts.get(id) ?? timeoutMs) !== timeoutMs);
    if (changed !== undefined) throw new Error(`${description} has the wrong timeout for session ${changed.id}`);
  }

  /** Picks snapshots of this history. For each, returns a view of its server in which the newer snapshots are empty. */
  private async snapshotChoices(
    firstZxid: number,
    random: SeededRandom,
  ): Promise<{ servers: ServerFiles[]; isFuzzy: boolean; name: string }[]> {
    const choices = [];
    for (let count = 0; count < SNAPSHOTS_CHECKED; count += 1) {
      const files = random.pick(this.servers);
      const snapshots = snapshotsAmong(await files.list());
      const recent = snapshots.filter((snapshot) => snapshot.zxid > firstZxid || snapshot === snapshots.at(-1));
      const chosen = count === 0 ? (recent.at(-1) ?? random.pick(recent)) : random.pick(recent);
      const hidden = new Set(snapshots.filter(({ zxid }) => zxid > chosen.zxid).map(({ name }) => name));
      const state = await stateOf(files, chosen);
      if (state === 'incomplete') continue;
      const read: ServerFiles['read'] = (name, ...range) =>
        hidden.has(name) ? Promise.resolve(new Uint8Array(0)) : files.read(name, ...range);
      choices.push({ servers: [{ ...files, read }], isFuzzy: state === 'fuzzy', name: files.locate(chosen.name) });
    }
    return choices;
  }

  private async progress(workload: Workload): Promise<void> {
    const goal = workload.replies + PHASE_REPLIES;
    await until('the workload makes progress', WAIT_MS, () => workload.replies >= goal);
  }

  private async withSession<T>(member: EnsembleMember, use: (session: Session) => Promise<T>): Promise<T> {
    const session = await Session.open(member.endpoint, WAIT_MS);
    try {
      return await use(session);
    } finally {
      await session.send({ type: 'closeSession' });
      session.disconnect();
    }
  }

  private async filesOf(member: EnsembleMember): Promise<ServerFiles> {
    const files = await localServerFiles({ dataDir: member.dataDir, dataLogDir: member.dataLogDir, label: `zk${member.id}` });
    return { ...files, list: () => (this.unreachable.has(member) ? Promise.reject(new Error('unreachable')) : files.list()) };
  }
}

async function stateOf(files: ServerFiles, snapshot: ZxidFile): Promise<'incomplete' | 'fuzzy' | 'exact'> {
  const builder = new SnapshotBuilder();
  const incomplete = await readSnapshot(new FileReader(files, undefined), snapshot, builder, new Pacer(undefined), () => undefined);
  return incomplete !== null ? 'incomplete' : builder.horizon > snapshot.zxid ? 'fuzzy' : 'exact';
}

/** Logs a reconfiguration that keeps the members. */
async function reconfigure(session: Session, member: EnsembleMember): Promise<void> {
  const { result } = await session.call({ type: 'getData', path: '/zookeeper/config', watch: false });
  const lines =
    result.type === 'getData'
      ? Buffer.from(result.data ?? [])
          .toString()
          .split('\n')
      : [];
  const joining = `${lines.find((line) => line.startsWith(`server.${member.id}=`))?.split(';')[0] ?? ''};${member.endpoint}`;
  await session.call({ type: 'reconfig', joining, leaving: null, members: null, configId: -1n });
}

/** Returns the sessions that the leader tracks. */
async function sessionsOf(leader: EnsembleMember): Promise<bigint[]> {
  const [tracked = ''] = (await sendFourLetterWord(leader.endpoint, 'dump')).split('ephemeral nodes dump');
  return [...new Set(tracked.match(/0x[0-9a-f]+/g))].map((id) => BigInt.asIntN(64, BigInt(id))).sort();
}
