import { declareHistoryUsage } from '../telemetry';
import type { Stores } from '../disk/stores';
import type { Core, FeaturePorts, ReplicaFeature, Servers } from '../feature-hooks';
import { HistoryService } from './history-service';
import { HistoryRecording } from './recording';

/** The history on disk: its files, its queries, and the events that watches have missed. */
export class HistoryFeature implements ReplicaFeature {
  private recording: HistoryRecording | null = null;
  private service: HistoryService | null = null;

  constructor(private readonly core: Core) {
    declareHistoryUsage(core.metrics.registry, () => this.recording?.usage() ?? null);
  }

  async beforeEngine({ retainedLog }: Stores): Promise<FeaturePorts> {
    this.recording = await HistoryRecording.open(this.core.configuration, retainedLog, this.core.logger);
    this.service = new HistoryService(this.core, this.recording);
    return { history: this.recording.store, missedEvents: this.service.missedEvents, pastStates: this.service.pastStates };
  }

  serve(servers: Servers): void {
    this.service?.serve(servers);
  }

  async afterDrain(): Promise<void> {
    await this.service?.stop();
  }

  async close(): Promise<void> {
    await this.recording?.close();
  }
}
