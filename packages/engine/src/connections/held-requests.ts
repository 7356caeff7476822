import type { RequestView } from '@grove/wire';
import type { Context } from '../context';

interface HeldRequest {
  readonly frame: Uint8Array;
  readonly request: RequestView;
}

/** The requests of one session that wait, in order, for a read of the history. */
export class HeldRequests {
  private held: HeldRequest[] = [];
  private bytes = 0;

  constructor(private readonly context: Context) {}

  get isEmpty(): boolean {
    return this.held.length === 0;
  }

  /** Returns false if the request exceeds a limit on the number or the memory of held requests. */
  push(frame: Uint8Array, request: RequestView): boolean {
    const { options, requestMemory } = this.context;
    const bytes = this.held.at(-1)?.frame === frame ? 0 : frame.length;
    const fits = this.bytes + bytes <= options.maxClientBacklogBytes && requestMemory.admits(this.bytes, bytes);
    if (!fits || this.held.length >= 2 * options.maxOutstandingRequests) return false;
    this.held.push({ frame, request: { ...request } });
    this.bytes += bytes;
    requestMemory.bytes += bytes;
    return true;
  }

  /** Removes and returns all requests. */
  take(): readonly HeldRequest[] {
    const { held } = this;
    this.context.requestMemory.bytes -= this.bytes;
    this.held = [];
    this.bytes = 0;
    return held;
  }
}
