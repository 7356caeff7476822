import { identityName, type Caller } from '@grove/engine';
import type { Logger } from '../telemetry';
import { RefusalLog } from '../connections/refusal-log';

/** The fraction by which the limit may be exceeded for other identities, if one identity holds most of the streams. */
const RESERVE = 0.1;

/** Limits the number of open client streams on this replica. A stream counts for its connection's certificate or address. */
export class StreamLimit {
  private open = 0;
  private readonly counts = new Map<string, number>();
  /** The identity that most recently had more than half of `max`. */
  private dominant = '';

  private readonly log: RefusalLog;

  constructor(
    private readonly max: number,
    logger?: Pick<Logger, 'log'>,
  ) {
    this.log = new RefusalLog(logger);
  }

  get refusal(): string {
    return `too many streams on this replica: the limit is ${this.max} (--client-streams-max); close unused streams, or raise the limit`;
  }

  /** Reserves a slot for one stream. Returns the function that releases it, or null if the limit has been reached. */
  tryAcquire(caller: Caller): (() => void) | null {
    const name = identityName(caller.identities);
    const isCrowdedOut = name !== this.dominant && this.isDominant(this.dominant);
    if (this.open >= (isCrowdedOut ? Math.floor(this.max * (1 + RESERVE)) : this.max)) {
      this.log.warn(this.refusal, this.isDominant(this.dominant) ? { mostStreams: this.dominant } : {});
      return null;
    }
    this.add(name, 1);
    if (this.isDominant(name)) this.dominant = name;
    return () => this.add(name, -1);
  }

  private isDominant(name: string): boolean {
    return (this.counts.get(name) ?? 0) * 2 > this.max;
  }

  private add(name: string, streams: number): void {
    const count = (this.counts.get(name) ?? 0) + streams;
    if (count === 0) this.counts.delete(name);
    else this.counts.set(name, count);
    this.open += streams;
  }
}
