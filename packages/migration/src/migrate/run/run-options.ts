import type { PortOptions } from '../client-port/port-access';
import type { SourceOptions } from '../source/source';

export interface RunOptions extends SourceOptions {
  readonly offline?: boolean;
  readonly dropSessions?: boolean;
  readonly switchWhenReady?: boolean;
  readonly stopCommand?: string;
  /** Seconds. */
  readonly stopTimeout: number;
  readonly skipPortCheck?: boolean;
  /** Seconds. */
  readonly watchRestart: number;
  readonly verify?: boolean;
  readonly clientPort: PortOptions;
  readonly fence?: boolean;
  readonly force?: boolean;
  readonly allow?: readonly string[];
}
