import type { PortOptions } from '../client-port/port-access';
import type { SourceOptions } from '../source/source';

export interface BackOptions extends SourceOptions {
  readonly startCommand?: string;
  readonly switchWhenReady?: boolean;
  /** Seconds. */
  readonly startTimeout: number;
  /** Seconds. */
  readonly watchSessions: number;
  readonly skipPortCheck?: boolean;
  readonly dryRun?: boolean;
  readonly cancel?: boolean;
  readonly clientPort: PortOptions;
}
