import { readFileSync, writeFileSync } from 'node:fs';
import { connectRecipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../cluster/grove-cluster';
import { superuser } from '../cluster/superuser';
import { until } from '../cluster/until';
import { ZooKeeperEnsemble } from './ensemble';
import { readClientView, type ClientView } from './histories/client-view';
import { Session } from './histories/session';
import { OPEN_ACL } from './histories/workload';
import { MigrateProcess } from './migrate-process';

const WAIT_MS = 60_000;
const SESSION_MS = 40_000;
const Flags = { persistent: 0, container: 4, ttl: 5 } as const;

type Outcome = Awaited<ReturnType<MigrateProcess['outcome']>>;

/** Moves three ZooKeeper servers with the default settings to Grove and back. */
export class DefaultRoundTrip {
  private readonly commands: MigrateProcess[] = [];

  private constructor(
    readonly ensemble: ZooKeeperEnsemble,
    private readonly cluster: GroveCluster,
  ) {}

  static async start(classPath: string): Promise<DefaultRoundTrip> {
    const ensemble = await ZooKeeperEnsemble.start({ classPath, hasDefaults: true, stableLeader: true });
    const port = ensemble.members[0]?.endpoint.split(':')[1] ?? '';
    const env = { GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true', GROVE_ZOOKEEPER_PORT: port };
    try {
      return new DefaultRoundTrip(
        ensemble,
        await GroveCluster.start({ name: 'default-round-trip', replicas: 1, flags: superuser.flags, env }),
      );
    } catch (error) {
      await ensemble.close();
      throw error;
    }
  }

  /** Switches to Grove, and uses a lock, a container and a TTL znode below `root`. Returns the tree that Grove's clients then read. */
  async useGrove(root: string): Promise<ClientView> {
    await this.atFirstAddress((session) => create(session, root, 'persistent'));
    const stop = ['--switch-when-ready', '--stop-command', this.ensemble.killCommand, '--watch-restart', '0'];
    await this.migrate('run', '--verify', '--fence', '--allow', 'zookeeper-port', ...stop).succeeded();
    await this.ensemble.stopAll();
    await using recipes = await connectRecipes({ endpoints: this.cluster.endpoints() });
    const lock = await recipes.lock(`${root}/lock`);
    return await this.atFirstAddress(async (session) => {
      await create(session, `${root}/container`, 'container');
      await create(session, `${root}/ttl`, 'ttl');
      // The children also keep both systems from reaping their parents.
      for (const parent of ['lock', 'container', 'ttl']) await create(session, `${root}/${parent}/child`, 'persistent');
      await lock.release();
      return viewOf(session);
    });
  }

  /** Returns to ZooKeeper. The command reads `claimed` as part of each zoo.cfg, but the servers start without it. */
  async goBack(claimed = ''): Promise<Outcome> {
    const originals = this.ensemble.members.map(({ configFile }) => [configFile, readFileSync(configFile, 'utf8')] as const);
    for (const [file, text] of originals) writeFileSync(file, text + claimed);
    const back = this.migrate('back', '--allow', 'ttl');
    back.requestSwitch();
    await back.event('awaiting-start');
    for (const [file, text] of originals) writeFileSync(file, text);
    for (const member of this.ensemble.members) this.ensemble.launch(member);
    return back.outcome();
  }

  /** Runs the command again after a return. */
  resume(): Promise<Outcome> {
    return this.migrate('back').outcome();
  }

  /** Returns each server's tree, and its /zookeeper/config unless it has none. */
  async read(): Promise<{ readonly view: ClientView; readonly config: string | null }[]> {
    const results = [];
    for (const { endpoint } of this.ensemble.members)
      results.push(
        await withSession(endpoint, async (session) => {
          const result = (await session.send({ type: 'getData', path: '/zookeeper/config', watch: false }))?.result;
          return { view: await viewOf(session), config: result?.type === 'getData' ? Buffer.from(result.data ?? []).toString() : null };
        }),
      );
    return results;
  }

  async close(): Promise<void> {
    await Promise.all(this.commands.map((command) => command.kill()));
    await Promise.all([this.ensemble.close(), this.cluster.close()]);
  }

  /** Grove takes over the first server's address. */
  private atFirstAddress<T>(work: (session: Session) => Promise<T>): Promise<T> {
    return withSession(this.ensemble.members[0]?.endpoint ?? '', work);
  }

  private migrate(subcommand: string, ...args: string[]): MigrateProcess {
    const servers = this.ensemble.members.map(({ configFile }) => configFile);
    const command = new MigrateProcess(this.cluster.endpoints(), [subcommand, ...servers, ...args], () => undefined);
    this.commands.push(command);
    return command;
  }
}

/** Expects that every server has Grove's tree after a round trip, and the /zookeeper/config that ZooKeeper itself had written. */
export async function expectRoundTrip(trip: DefaultRoundTrip, root: string, claimed = ''): Promise<void> {
  const configs = (await trip.read()).map(({ config }) => config);
  const view = await trip.useGrove(root);
  const { code, events, text } = await trip.goBack(claimed);
  if (code !== 0) throw new Error(`grove migrate back exited with ${code}:\n${text}`);
  expect(await trip.read()).toEqual(configs.map((config) => ({ view, config })));
  expect(events.filter(({ event }) => event === 'verified-port').map(({ server }) => server)).toEqual(
    trip.ensemble.members.map(({ endpoint }) => endpoint),
  );
}

async function withSession<T>(endpoint: string, work: (session: Session) => Promise<T>): Promise<T> {
  const session = await until(`${endpoint} accepts a session`, WAIT_MS, () => Session.open(endpoint, SESSION_MS));
  try {
    return await work(session);
  } finally {
    await session.send({ type: 'closeSession' });
    session.disconnect();
  }
}

async function create(session: Session, path: string, kind: keyof typeof Flags): Promise<void> {
  const type = ({ persistent: 'create', container: 'createContainer', ttl: 'createTtl' } as const)[kind];
  await session.call({ type, path, data: Buffer.from(path), acl: OPEN_ACL, flags: Flags[kind], ttlMs: 3_600_000 });
}

async function viewOf(session: Session): Promise<ClientView> {
  return (await until('the tree is quiet', WAIT_MS, () => readClientView(session))).view;
}
