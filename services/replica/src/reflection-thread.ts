import { AskedThread, threadProgram } from './asked-thread';
import type { ReflectionAnswer, ReflectionQuestion } from './reflection-worker';

/** Keeps the worker running between requests, because tools send many in a row. */
const LINGER_MS = 30_000;

const HEAP_MEGABYTES_MAX = 128;

/** Client for the worker thread that serves reflection (`reflection-worker.ts`). */
export class ReflectionThread {
  private readonly thread: AskedThread<Pick<ReflectionQuestion, 'service'>, ReflectionAnswer>;

  constructor(file = threadProgram('reflection-worker'), lingerMs = LINGER_MS) {
    this.thread = new AskedThread({ file, lingerMs, heapMegabytesMax: HEAP_MEGABYTES_MAX });
  }

  /**
   * Takes an encoded ServerReflectionRequest for the service version `service`. Resolves to an encoded ServerReflectionResponse, or to null
   * if the request is malformed. Requests are handled in order.
   */
  async ask(service: string, request: Uint8Array): Promise<Uint8Array | null> {
    return (await this.thread.ask({ service }, 'request', request)).response;
  }

  /** Terminates the worker. Pending requests fail. */
  close(): void {
    this.thread.close();
  }
}
