import { HistoryError, type QueryContext } from '@grove/history';
import { ErrorCode } from '@grove/wire';
import { measuredBytesMax, outOfMemory } from './query-memory';
import type { PartOf, Query, QueryCommand, QueryEvent, QueryFailure } from './query-protocol';

export interface QueryServerDeps {
  readonly memoryMaxBytes: number;
  /** Runs a query. It must throw soon after `signal` is aborted. */
  execute(query: Query, context: QueryContext, signal: AbortSignal): AsyncIterable<PartOf<Query['type']>>;
  send(event: QueryEvent): void;
  /** Returns the memory that queries use, including garbage. */
  usedBytes(): number;
  collectGarbage(): void;
}

interface Running {
  readonly abort: AbortController;
  /** Lets the query compute its next part. */
  resume(): void;
}

/** Runs the queries inside the query process. */
export class QueryServer {
  private readonly running = new Map<number, Running>();

  constructor(private readonly deps: QueryServerDeps) {}

  onCommand(command: Exclude<QueryCommand, { type: 'configure' }>): void {
    if (command.type === 'start') void this.run(command.id, command.query, command.context);
    else if (command.type === 'next') this.running.get(command.id)?.resume();
    else this.interrupt(command.id, { code: ErrorCode.CONNECTIONLOSS, message: 'the query was cancelled' });
  }

  /** Ends the newest query if the queries together use too much memory. */
  checkMemory(): void {
    const { deps, running } = this;
    const bytesMax = measuredBytesMax(deps.memoryMaxBytes);
    if (deps.usedBytes() <= bytesMax) return;
    deps.collectGarbage();
    const newest = [...running.keys()].at(-1);
    if (newest !== undefined && deps.usedBytes() > bytesMax) this.interrupt(newest, outOfMemory(deps.memoryMaxBytes, running.size));
  }

  private interrupt(id: number, { code, message }: QueryFailure): void {
    const running = this.running.get(id);
    running?.abort.abort(new HistoryError(code, message));
    running?.resume();
  }

  private async run(id: number, query: Query, context: QueryContext): Promise<void> {
    const running: Running = { abort: new AbortController(), resume: () => undefined };
    const { signal } = running.abort;
    this.running.set(id, running);
    let failure: QueryFailure | null = null;
    try {
      for await (const part of this.deps.execute(query, context, signal)) {
        signal.throwIfAborted();
        await new Promise<void>((resolve) => {
          running.resume = resolve;
          this.deps.send({ type: 'part', id, part });
        });
        signal.throwIfAborted();
      }
    } catch (error) {
      failure = failureOf(signal.aborted ? signal.reason : error);
    }
    this.running.delete(id);
    this.deps.send({ type: 'ended', id, failure });
  }
}

function failureOf(error: unknown): QueryFailure {
  if (error instanceof HistoryError) return { code: error.code, message: error.message, causeName: error.causeName };
  const message = "the query failed with an internal error: see the replica's log, or use another replica";
  return { code: ErrorCode.RUNTIMEINCONSISTENCY, message, stack: (error instanceof Error ? error.stack : undefined) ?? String(error) };
}
