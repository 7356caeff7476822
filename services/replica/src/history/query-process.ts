import { env } from 'node:process';
import type { QueryView } from '@grove/engine';
import { HistoryError } from '@grove/history';
import type { Logger } from '../telemetry';
import { ErrorCode } from '@grove/wire';
import { SupervisedChild } from '../process/supervised-child';
import { heapMegabytesMax, outOfMemory } from './query-memory';
import {
  HEARTBEAT_MS,
  QUERY_ARGUMENT,
  type PartOf,
  type Query,
  type QueryCommand,
  type QueryEvent,
  type QueryFailure,
  type QuerySettings,
} from './query-protocol';

/** The process is stopped after this long without a query. Starting it again takes a fraction of a second. */
const IDLE_MS = 60_000;
/** The process is killed after missing this many heartbeats. */
const SILENT_BEATS_MAX = 30;
/** The beginning of the process's error output is kept for the log. */
const STDERR_CHARS_MAX = 2_000;

const CRASHED: QueryFailure = {
  code: ErrorCode.CONNECTIONLOSS,
  message: "the history query process exited unexpectedly: repeat the call, and see the replica's log",
};

/** The events of one query that its consumer has not taken yet. There are at most two. */
class Inbox {
  readonly events: Exclude<QueryEvent, { type: 'beat' }>[] = [];
  hasEnded = false;
  wake: () => void = () => undefined;

  put(event: Exclude<QueryEvent, { type: 'beat' }>): void {
    this.events.push(event);
    this.hasEnded ||= event.type === 'ended';
    this.wake();
  }

  changed(): Promise<void> {
    return new Promise((resolve) => (this.wake = resolve));
  }
}

/** One operating system process and its queries. */
class Child extends SupervisedChild<QueryCommand> {
  readonly inboxes = new Map<number, Inbox>();
}

/** Runs queries in a child process, which starts on demand and stops when idle. If it exits, only its current queries fail. */
export class QueryProcess {
  private child: Child | null = null;
  private idleTimer: NodeJS.Timeout | undefined;
  private lastId = 0;

  /** @param program The replica executable. */
  constructor(
    private readonly settings: QuerySettings,
    private readonly logger: Pick<Logger, 'log'>,
    private readonly program = process.argv[1] ?? '',
    private readonly idleMs = IDLE_MS,
  ) {}

  /**
   * Yields the parts of a query. Throws a `HistoryError` if the query fails, or the reason of `signal` if that is aborted. The iteration
   * ends only after the query has stopped in the process, so that a cancelled query still counts as running until then.
   */
  async *run<Each extends Query>(query: Each, view: QueryView, signal: AbortSignal): AsyncGenerator<PartOf<Each['type']>> {
    signal.throwIfAborted();
    clearTimeout(this.idleTimer);
    const child = (this.child ??= this.start());
    const id = (this.lastId += 1);
    const inbox = new Inbox();
    const wake = (): void => inbox.wake();
    child.inboxes.set(id, inbox);
    signal.addEventListener('abort', wake);
    try {
      child.send({ type: 'start', id, query, context: { ...view, memoryMaxBytes: this.settings.memoryMaxBytes } });
      for (;;) {
        signal.throwIfAborted();
        const event = inbox.events.shift();
        if (event === undefined) await inbox.changed();
        else if (event.type === 'part') {
          child.send({ type: 'next', id });
          yield event.part as PartOf<Each['type']>;
        } else if (event.failure === null) return;
        else throw new HistoryError(event.failure.code, event.failure.message, event.failure.causeName);
      }
    } finally {
      signal.removeEventListener('abort', wake);
      if (!inbox.hasEnded) child.send({ type: 'cancel', id });
      while (!inbox.hasEnded) await inbox.changed();
      child.inboxes.delete(id);
      if (child === this.child && child.inboxes.size === 0) this.idleTimer = setTimeout(() => this.stop(), this.idleMs).unref();
    }
  }

  /** Stops the process. The next query starts a new one. */
  stop(): void {
    clearTimeout(this.idleTimer);
    this.child?.kill();
    this.child = null;
  }

  private start(): Child {
    const { settings } = this;
    const child = new Child(this.program, [QUERY_ARGUMENT], {
      execArgv: ['--expose-gc', `--max-old-space-size=${heapMegabytesMax(settings.memoryMaxBytes)}`],
      // The process opens no connection, and loading extra certificates would delay its start.
      env: { ...env, NODE_EXTRA_CA_CERTS: undefined },
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    child.expectHeartbeats(HEARTBEAT_MS, SILENT_BEATS_MAX);
    let stderr = '';
    child.process.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(0, STDERR_CHARS_MAX)));
    child.process.on('message', (event: QueryEvent) => {
      if (event.type === 'beat') return;
      const stack = event.type === 'ended' ? event.failure?.stack : undefined;
      if (stack !== undefined) this.logger.log('error', 'a history query failed with an internal error', { stack });
      child.inboxes.get(event.id)?.put(event);
    });
    void child.closed.then((reason) => this.onExit(child, reason, stderr));
    child.send({ type: 'configure', settings });
    return child;
  }

  private onExit(child: Child, reason: string, stderr: string): void {
    if (child === this.child) {
      this.logger.log('warn', 'the history query process exited unexpectedly', { reason, stderr });
      this.stop();
    }
    const failure = stderr.includes('heap out of memory') ? outOfMemory(this.settings.memoryMaxBytes, child.inboxes.size) : CRASHED;
    for (const [id, inbox] of child.inboxes) if (!inbox.hasEnded) inbox.put({ type: 'ended', id, failure });
  }
}
