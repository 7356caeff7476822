import type { EngineApi } from '@grove/engine';
import type { Logger } from '../telemetry';
import type { ImportPhase } from '@grove/wire';
import type { GatedPort } from './gated-port';

/**
 * Decides when ZooKeeper clients are served. They are never served during an import, because ZooKeeper still accepts their writes. With
 * `--zookeeper-await-migration`, they are not served before the import either. The rehearsal port is open only during an import.
 */
export class MigrationGate {
  private ports: readonly GatedPort[] = [];
  private rehearsalPort: GatedPort | null = null;
  /** The phase that the ports reflect. Null before `start` and after `stop`. */
  private phase: ImportPhase | null = null;

  constructor(
    private readonly engine: Pick<EngineApi, 'importPhase'>,
    private readonly awaitsMigration: boolean,
    private readonly logger: Pick<Logger, 'log'>,
  ) {}

  get isOpen(): boolean {
    const phase = this.engine.importPhase;
    return phase === 'finished' || (phase === 'none' && !this.awaitsMigration);
  }

  /** Binds the ports if clients may be served. A port that is in use is an error, unless the replica is set to take over from ZooKeeper. */
  async start(ports: readonly GatedPort[], rehearsalPort: GatedPort | null = null): Promise<void> {
    this.rehearsalPort = rehearsalPort;
    this.ports = ports;
    const phase = this.engine.importPhase;
    if (this.isOpen && !this.awaitsMigration) for (const port of ports) await port.openOrThrow();
    else this.follow();
    this.phase = phase;
    this.update();
  }

  /** Must be called when the import phase may have changed. */
  update(): void {
    if (this.phase === null || this.phase === this.engine.importPhase) return;
    this.phase = this.engine.importPhase;
    // Close the connections even if this replica has skipped from `none` to `finished`, because an import fires no watches.
    for (const port of this.ports) port.shut();
    this.rehearsalPort?.shut();
    this.follow();
  }

  /** Stops following the import phase. Ports that are bound stay bound. */
  stop(): void {
    this.phase = null;
    for (const port of this.ports) port.stopBinding();
    this.rehearsalPort?.stopBinding();
  }

  private follow(): void {
    if (this.isOpen) {
      for (const port of this.ports) port.open();
      return;
    }
    if (this.engine.importPhase === 'importing') this.rehearsalPort?.open();
    const message =
      this.engine.importPhase === 'exporting'
        ? 'not serving ZooKeeper clients while the state is returned to ZooKeeper (grove migrate back)'
        : this.engine.importPhase === 'importing'
          ? 'not serving ZooKeeper clients until the import from ZooKeeper has finished (grove migrate run)'
          : 'not serving ZooKeeper clients until this replica has applied a finished import from ZooKeeper. If none is planned (grove migrate run), remove --zookeeper-await-migration';
    this.logger.log('info', message, { importPhase: this.engine.importPhase });
  }
}
