import type { EngineApi, SessionStream } from '@grove/engine';
import { activeScope, inActiveScope } from './connections/fault-scope';

type Members = Record<string, unknown>;
type AnyFunction = (...values: unknown[]) => unknown;
type Guard = <T>(work: () => T) => T;
/** Calls `method` on `target`. Each engine wrapper supplies its own implementation to intercept the calls. */
type Invoke = (method: AnyFunction, target: object, values: unknown[]) => unknown;

/**
 * Wraps the engine so that an exception in any method calls `fatal` before a connection's error handler (FaultScope) can catch the
 * exception. Such an exception may have left replicated state partially updated. Methods are discovered at run time, so newly added methods
 * are always covered.
 */
export function withFatalExceptions(engine: EngineApi, fatal: (error: Error) => void): EngineApi {
  const guard: Guard = (work) => {
    try {
      return work();
    } catch (error) {
      fatal(error instanceof Error ? error : new Error(String(error)));
      throw error;
    }
  };
  const invoke: Invoke = (method, target, values) => {
    const result = guard(() => method.apply(target, values));
    if (isSessionStream(result)) return new GuardedStream(result, guard);
    // The methods of a watch or a snapshot transfer also call into the engine.
    return hasMethod(result, 'cancel') ? guardHandle(result) : result;
  };
  const guardHandle = <T extends object>(handle: T): T =>
    new Proxy(handle, {
      get(target, name) {
        const member: unknown = Reflect.get(target, name);
        return isFunction(member) ? (...values: unknown[]) => invoke(member, target, values) : member;
      },
    });
  return Object.defineProperty(wrap(engine, invoke), 'diagnosis', { get: () => guardHandle(engine.diagnosis) });
}

/** Guards a session stream. Its methods run for every frame, for which a Proxy is too slow. */
class GuardedStream implements Required<SessionStream> {
  constructor(
    private readonly stream: SessionStream,
    private readonly guard: Guard,
  ) {}

  receive(frame: Uint8Array): void {
    this.guard(() => this.stream.receive(frame));
  }

  drained(): void {
    this.guard(() => this.stream.drained?.());
  }

  respondIfAlone(): void {
    this.guard(() => this.stream.respondIfAlone?.());
  }

  awaitsConfirmation(ageMs: number, onConfirmed: () => void, isUrgent?: boolean): boolean {
    return this.guard(() => this.stream.awaitsConfirmation?.(ageMs, onConfirmed, isUrgent) ?? false);
  }

  disconnected(): void {
    this.guard(() => this.stream.disconnected());
  }
}

/**
 * Wraps the engine so that callbacks and sinks run in the caller's FaultScope, which confines an exception to one connection or call. An
 * exception while sending a response then never unwinds through the engine. Use this wrapper only for front ends whose callbacks belong to
 * a single connection or call.
 */
export function withScopedCallbacks(engine: EngineApi): EngineApi {
  return wrap(engine, (method, target, values) => method.apply(target, values.map(scoped)));
}

function scoped(value: unknown): unknown {
  if (isFunction(value)) return inActiveScope(value);
  const scope = activeScope();
  if (scope === null || !hasMethod(value, 'send') || !hasMethod(value, 'end')) return value;
  const { send } = value;
  // After a failed send, drop all further messages, so that the client never sees a gap in the message sequence.
  const sendUnlessFailed = (message: unknown): unknown => (scope.hasFailed ? undefined : scope.run(() => send.call(value, message)));
  return Object.assign(value, { send: sendUnlessFailed, end: inActiveScope(value.end.bind(value)) });
}

/**
 * Returns a wrapper that routes every engine method through `invoke`. Front ends read some of the wrapper's members on every request, so it
 * is a plain object instead of a Proxy, which would be slower.
 */
function wrap(engine: EngineApi, invoke: Invoke): EngineApi {
  const members = engine as unknown as Members;
  const wrapper = {};
  for (let owner: object = engine; owner !== Object.prototype; owner = Object.getPrototypeOf(owner) as object) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      const call = (...values: unknown[]): unknown => invoke(members[name] as AnyFunction, engine, values);
      Object.defineProperty(wrapper, name, { configurable: true, ...(isFunction(value) ? { value: call } : { get: () => members[name] }) });
    }
  }
  return wrapper as EngineApi;
}

function isSessionStream(value: unknown): value is SessionStream {
  return hasMethod(value, 'receive');
}

function hasMethod<Name extends string>(value: unknown, name: Name): value is Record<Name, AnyFunction> {
  return typeof value === 'object' && value !== null && isFunction((value as Members)[name]);
}

function isFunction(value: unknown): value is AnyFunction {
  return typeof value === 'function';
}
