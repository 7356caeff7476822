import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { SeededRandom } from '@grove/test-kit';
import { GroveCluster } from '../cluster/grove-cluster';
import { groveProcess } from '../cluster/grove-command';
import { repositoryRoot } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { until } from '../cluster/until';
import { CounterWriters, type System } from './counter-writers';
import { ZooKeeperEnsemble } from './ensemble';
import { MigrateProcess, type MigrateEvent } from './migrate-process';

const CRASH_POINTS = join(repositoryRoot, 'test', 'migration', 'crash-points.cjs');
const WAIT_MS = 120_000;
/** The writers reach Grove on ports of its own, so that ZooKeeper could serve beside it. Their sessions never reconnect. */
const OVERRIDES = { run: ['--allow', 'zookeeper-port'], back: ['--watch-sessions', '0'] };

export type Direction = 'run' | 'back';

interface Outcome {
  readonly code: number | null;
  readonly events: readonly MigrateEvent[];
  readonly text: string;
}

/**
 * Moves a real ensemble to Grove and back, again and again, while clients write to both. A supervisor restarts every ZooKeeper server that
 * exits, including those that the migration stops.
 */
export class InterruptedMigrations {
  private constructor(
    private readonly ensemble: ZooKeeperEnsemble,
    private readonly cluster: GroveCluster,
    readonly writers: CounterWriters,
  ) {}

  static async start(classPath: string, size: number): Promise<InterruptedMigrations> {
    const ensemble = await ZooKeeperEnsemble.start({ classPath, size, config: ['forceSync=yes'] });
    ensemble.supervise();
    const env = { GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true' };
    const cluster = await GroveCluster.start({ name: 'interruptions', replicas: size, zooKeeper: true, flags: superuser.flags, env });
    const writers = new CounterWriters({
      ZooKeeper: ensemble.members.map(({ endpoint }) => endpoint),
      Grove: cluster.zooKeeperEndpoints(),
    });
    const migrations = new InterruptedMigrations(ensemble, cluster, writers);
    await migrations.untilWritesIn('ZooKeeper');
    return migrations;
  }

  /** Switches without a fault, and returns the points at which the command could have been interrupted. */
  async complete(direction: Direction): Promise<string[]> {
    const { code, events, text } = await this.command(direction);
    // If the finish had been applied before the interruption, the rerun only reports that.
    const hadFinished = direction === 'run' && /already finished a migration.*Grove is authoritative/.test(text);
    assert.ok(code === 0 || hadFinished, `grove migrate ${direction} exited with ${code}:\n${text}`);
    await this.untilWritesIn(direction === 'run' ? 'Grove' : 'ZooKeeper');
    return events.flatMap(({ point }) => (typeof point === 'string' ? point : []));
  }

  /** Interrupts the command at the seed's point, adds the seed's faults, and runs it again. Returns what happened. */
  async interrupt(direction: Direction, points: readonly string[], seed: number): Promise<string> {
    const random = new SeededRandom(seed, direction === 'run' ? 1 : 2);
    const signal = random.pick(['SIGKILL', 'SIGKILL', 'SIGINT']);
    const distinct = [...new Set(points)];
    const at = distinct[seed % distinct.length] ?? '';
    const count = 1 + random.below(points.filter((each) => each === at).length);
    const { events } = await this.command(direction, { CRASH_AT: at, CRASH_COUNT: String(count), CRASH_SIGNAL: signal });
    const point = events.find(({ isCrash }) => isCrash === true)?.['point'];
    const steps = [typeof point === 'string' ? `${signal} ${point}` : 'not interrupted'];
    if (random.chance(0.4)) {
      const id = random.chance(0.5) ? await this.cluster.leader() : random.pick(this.cluster.ids);
      await this.cluster.kill(id);
      this.cluster.startReplica(id);
      await this.cluster.waitReady();
      steps.push(`replica ${id} killed`);
    }
    if (random.chance(0.3)) {
      await this.ensemble.stopAll();
      steps.push('ZooKeeper killed');
    }
    if (random.chance(0.4)) steps.push(await this.undo(direction));
    if (direction === 'run' && !this.isFenced) await this.untilWritesIn('ZooKeeper');
    await this.complete(direction);
    return steps.join(', ');
  }

  async close(keepData: boolean): Promise<void> {
    await this.writers.stop();
    await Promise.all([this.ensemble.close({ keepData }), this.cluster.close({ keepData })]);
  }

  /** The operator asks for the original system. Either it serves again, or the command refuses because it is too late. */
  private async undo(direction: Direction): Promise<string> {
    const args = direction === 'run' ? ['unfence', ...this.servers] : ['back', '--cancel'];
    const { code, err } = await groveProcess(this.cluster.endpoints(), ...superuser.args, 'migrate', ...args);
    if (code === 0) await this.untilWritesIn(direction === 'run' ? 'ZooKeeper' : 'Grove');
    else assert.match(err, /Grove has taken over|too late to cancel/);
    return code === 0 ? 'undone' : 'too late to undo';
  }

  private get isFenced(): boolean {
    return this.ensemble.members.some(({ dataLogDir }) =>
      readdirSync(join(dataLogDir, 'version-2')).some((name) => name.startsWith('log.7fff')),
    );
  }

  private get servers(): string[] {
    return this.ensemble.members.map(({ configFile }) => configFile);
  }

  private async command(direction: Direction, env: Readonly<Record<string, string>> = {}): Promise<Outcome> {
    const control =
      direction === 'run' ? ['--fence', '--watch-restart', '0', '--stop-command', this.ensemble.killCommand] : ['--start-command', 'true'];
    const args = [direction, ...this.servers, '--switch-when-ready', ...control, ...OVERRIDES[direction]];
    const command = new MigrateProcess(this.cluster.endpoints(), args, () => undefined, { nodeArgs: ['--require', CRASH_POINTS], env });
    const outcome = await command.outcome();
    this.writers.check();
    return outcome;
  }

  private async untilWritesIn(system: System): Promise<void> {
    const sinceMs = performance.now();
    await until(`${system} acknowledges writes`, WAIT_MS, () => this.writers.countOf(system, sinceMs) >= 3);
    this.writers.check();
  }
}
