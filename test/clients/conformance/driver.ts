import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { registerProcess, unregisterProcess } from '../../cluster/reaper';
import { until } from '../../cluster/until';
import type { DriverProgram } from './driver-programs';
import type { ClientOperations, ConnectArguments, ErrorReport, HandleResults, Notification } from './protocol';

/** The limit for anything that must happen eventually. It is generous, so that only a hang exceeds it. */
export const EVENTUALLY_MS = 20_000;
const STDERR_CHARS_KEPT = 4_000;

/** A request in progress. */
export type Pending<Result> = Promise<Result> & { readonly id: number };

type Arguments<Op extends keyof ClientOperations> = ClientOperations[Op][0] & { timeoutMs?: number };
type Received<Event extends Notification['event']> = Notification & { readonly event: Event; readonly atMs: number };
type Line = { id: number; result?: unknown; error?: ErrorReport } | (Notification & { handle?: number });

/** An error that a client reported through its driver. */
export class ClientError extends Error {
  constructor(
    op: string,
    readonly report: ErrorReport,
  ) {
    super(`${op} failed with ${report.name}: ${report.message}`);
  }
}

/** Decodes base64 into a string with one character per byte, which is how the scenarios represent znode data. */
export function fromBase64(encoded: string): string {
  return Buffer.from(encoded, 'base64').toString('latin1');
}

/** A running driver process. Fields named `data` are converted to and from base64. */
export class Driver {
  readonly name: string;
  /** Resolves to the exit code, or null after a fatal signal. */
  readonly exited: Promise<number | null>;
  readonly pid: number;
  /** The end of the driver's log. */
  stderr = '';
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly pending = new Map<number, (response: { result?: unknown; error?: ErrorReport }) => void>();
  private readonly notifications = new Map<number, (Notification & { atMs: number })[]>();
  private lastId = 0;

  constructor(
    { name, file, args, env }: DriverProgram,
    extraArgs: readonly string[] = [],
    private readonly responseMsMax = EVENTUALLY_MS,
  ) {
    this.name = name;
    this.child = spawn(file, [...args, ...extraArgs], { env: { ...process.env, ...env } });
    const { pid = 0 } = this.child;
    this.pid = pid;
    if (pid !== 0) registerProcess(pid);
    this.child.stdin.on('error', () => undefined);
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.stderr = (this.stderr + text).slice(-STDERR_CHARS_KEPT)));
    createInterface({ input: this.child.stdout }).on('line', (line) => this.receive(line));
    this.exited = new Promise((resolve) => {
      this.child.once('close', (code, signal) => {
        unregisterProcess(pid);
        const error = { name: 'EXITED', message: `the ${name} driver exited with ${signal ?? `code ${code}`}: ${this.stderr}` };
        for (const settle of this.pending.values()) settle({ error });
        resolve(code);
      });
    });
  }

  async connect(options: ConnectArguments): Promise<Client> {
    const request = this.request<{ clusterId: string | null }>('connect', options);
    return new Client(this, request.id, await request);
  }

  /** Sends a request. Rejects with a ClientError, or with an Error if there is no response within `responseMsMax`. */
  request<Result>(op: string, fields: object): Pending<Result> {
    const id = ++this.lastId;
    const response = new Promise<Result>((resolve, reject) => {
      // Create the error now, so that its stack trace shows the scenario's line.
      const silence = new Error(`the ${this.name} driver did not respond to ${op} within ${this.responseMsMax} ms`);
      const timer = setTimeout(() => reject(silence), this.responseMsMax).unref();
      this.pending.set(id, ({ result, error }) => {
        clearTimeout(timer);
        this.pending.delete(id);
        if (error === undefined) resolve(result as Result);
        else reject(new ClientError(op, error));
      });
    });
    // A scenario that has already failed no longer awaits its requests.
    response.catch(() => undefined);
    const encode = (key: string, value: unknown): unknown =>
      key === 'data' && typeof value === 'string' ? Buffer.from(value, 'latin1').toString('base64') : value;
    this.child.stdin.write(`${JSON.stringify({ id, op, ...fields }, encode)}\n`);
    return Object.assign(response, { id });
  }

  /** Returns true if the request has no response yet. */
  isPending({ id }: Pending<unknown>): boolean {
    return this.pending.has(id);
  }

  /** Returns the notifications of one type received so far. Handle 0 collects notifications that have no handle. */
  received<Event extends Notification['event']>(handle: number, event: Event): Received<Event>[] {
    return (this.notifications.get(handle) ?? []).filter((each): each is Received<Event> => each.event === event);
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Closes stdin and returns the exit code. Kills a driver that does not exit. */
  async end(): Promise<number | null> {
    this.child.stdin.end();
    const timer = setTimeout(() => this.signal('SIGKILL'), EVENTUALLY_MS);
    return this.exited.finally(() => clearTimeout(timer));
  }

  private receive(text: string): void {
    const line = JSON.parse(text, (key, value: unknown) =>
      key === 'data' && typeof value === 'string' ? fromBase64(value) : value,
    ) as Line;
    if ('id' in line) {
      this.pending.get(line.id)?.(line);
      return;
    }
    const { handle = 0 } = line;
    const list = this.notifications.get(handle) ?? [];
    list.push({ ...line, atMs: performance.now() });
    this.notifications.set(handle, list);
  }
}

/** An object in a driver, such as a watch or a lock. */
export class Handle<Result = object> {
  constructor(
    readonly driver: Driver,
    readonly id: number,
    /** The result of the request that created the object. */
    readonly result: Result,
  ) {}

  ask<Op extends keyof HandleResults>(op: Op, fields: object = {}): Pending<HandleResults[Op]> {
    return this.driver.request(op, { handle: this.id, ...fields });
  }

  received<Event extends Notification['event']>(event: Event): Received<Event>[] {
    return this.driver.received(this.id, event);
  }

  /** Waits for at least `count` notifications of one type, and returns all of them. */
  awaitEvents<Event extends Notification['event']>(event: Event, count = 1): Promise<Received<Event>[]> {
    return until(`${this.driver.name} reports ${count} of "${event}"`, EVENTUALLY_MS, () => {
      const events = this.received(event);
      if (events.length >= count) return events;
      throw new Error(`${events.length} received; failures: ${JSON.stringify(this.received('failed'))}`);
    });
  }
}

export type Lock = Handle<ClientOperations['lock'][1]>;

/** A client in a driver. */
export class Client extends Handle<{ readonly clusterId: string | null }> {
  call<Op extends keyof ClientOperations>(op: Op, fields: Arguments<Op>): Pending<ClientOperations[Op][1]> {
    return this.driver.request(op, { client: this.id, ...fields });
  }

  /** Calls an operation that creates an object. `id` identifies the request, as in `call`. */
  open<
    Op extends
      | 'watch'
      | 'polledWatch'
      | 'cache'
      | 'discover'
      | 'lock'
      | 'register'
      | 'lead'
      | 'observeLeader'
      | 'queueTake'
      | 'doubleBarrier',
  >(op: Op, fields: Arguments<Op>): Pending<Handle<ClientOperations[Op][1]>> {
    const request = this.call(op, fields);
    const handle = request.then((result) => new Handle(this.driver, request.id, result));
    handle.catch(() => undefined);
    return Object.assign(handle, { id: request.id });
  }
}
