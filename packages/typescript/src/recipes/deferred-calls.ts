import { isObjectLiteral, type GroveClient } from '../index';
import { abortable } from './abortable';

const READS = ['exists', 'getData', 'getChildren', 'getSubtree', 'getAllChildrenNumber', 'getEphemerals', 'getAcl', 'listQuotas'] as const;
const OTHERS = ['multiRead', 'sync', 'whoAmI', 'addAuth', 'addWatch'] as const;
const WRITES = ['create', 'delete', 'setData', 'put', 'update', 'multi', 'setAcl', 'advanceSequence', 'setQuota', 'removeQuota'] as const;
/** `children` calls the first of these. */
const ITERATORS = ['getChildrenPages', 'getSubtreePages'] as const;
const HISTORY_READS = ['info', 'getData', 'getChildren', 'subtree', 'diff'] as const;
const HISTORY_WRITES = ['restore', 'purge'] as const;

/** Calls one method of a client. */
type Method = (client: GroveClient, values: unknown[]) => unknown;

/** Holds back the application's calls while its session may have expired, so that they can go to the next session instead. */
export class DeferredCalls {
  /** The session's client, with its calls deferred. */
  readonly client: GroveClient;
  private readonly resumption = Promise.withResolvers<GroveClient>();
  readonly resumed = this.resumption.promise;
  private readonly calls = new Set<(client: GroveClient) => void>();
  private target: GroveClient | null = null;

  /** `checkWrite` throws if a write that begins now must not reach another session. */
  constructor(client: GroveClient, checkWrite: (path: string) => void) {
    const methods = {
      ...methodsOf([...READS, ...OTHERS], itself, (method, values) => this.call(method, values)),
      ...methodsOf(WRITES, itself, (method, values) => this.call(method, values, checkWrite)),
      ...methodsOf(ITERATORS, itself, (method, values) => this.iterate(method, values)),
    };
    const history: unknown = Object.assign(Object.create(client.history), {
      ...methodsOf(HISTORY_READS, historyOf, (method, values) => this.call(method, values)),
      ...methodsOf(HISTORY_WRITES, historyOf, (method, values) => this.call(method, values, checkWrite)),
    });
    this.client = Object.assign(Object.create(client), methods, { history }) as GroveClient;
  }

  /** Makes the calls on `client`, in their order. */
  resume(client: GroveClient): void {
    this.target = client;
    for (const call of this.calls) call(client);
    this.calls.clear();
    this.resumption.resolve(client);
  }

  private call(method: Method, values: unknown[], checkWrite?: (path: string) => void): unknown {
    if (this.target !== null) return method(this.target, values);
    return new Promise((resolve, reject) => {
      const signal = signalAmong(values);
      signal?.throwIfAborted();
      checkWrite?.(typeof values[0] === 'string' ? values[0] : '');
      // The caller may reuse its buffers after the call.
      const copies = values.map((value) => (ArrayBuffer.isView(value) || Array.isArray(value) ? structuredClone(value) : value));
      const call = (client: GroveClient): void => {
        signal?.removeEventListener('abort', withdraw);
        resolve(method(client, copies));
      };
      const withdraw = (): void => {
        this.calls.delete(call);
        reject(signal?.reason as Error);
      };
      signal?.addEventListener('abort', withdraw, { once: true });
      this.calls.add(call);
    });
  }

  private async *iterate(method: Method, values: unknown[]): AsyncGenerator<unknown, void, undefined> {
    const signal = signalAmong(values);
    const client = await (signal === undefined ? this.resumed : abortable(signal, this.resumed));
    yield* method(client, values) as AsyncIterable<unknown>;
  }
}

const itself = (client: GroveClient): GroveClient => client;
const historyOf = (client: GroveClient): GroveClient['history'] => client.history;

/** Returns replacements for methods of the client, or of its part `ownerOf`, that pass their calls to `defer`. */
function methodsOf<Owner>(
  names: readonly (keyof Owner & string)[],
  ownerOf: (client: GroveClient) => Owner,
  defer: (method: Method, values: unknown[]) => unknown,
): object {
  const replacementOf = (name: keyof Owner) => {
    const method: Method = (client, values) => (ownerOf(client)[name] as (...values: unknown[]) => unknown)(...values);
    return (...values: unknown[]): unknown => defer(method, values);
  };
  return Object.fromEntries(names.map((name) => [name, replacementOf(name)]));
}

/** Returns the signal of a call's options, which are its last argument. */
function signalAmong(values: readonly unknown[]): AbortSignal | undefined {
  const options = values.at(-1);
  return isObjectLiteral(options) && 'signal' in options && options.signal instanceof AbortSignal ? options.signal : undefined;
}
