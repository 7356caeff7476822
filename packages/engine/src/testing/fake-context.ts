import type { Context } from '../context';
import { defaultEngineOptions } from '../defaults';
import type { EngineOptions } from '../options';

type Parts = { readonly [Name in keyof Context]?: unknown } & { readonly options?: Partial<EngineOptions> };

const noop = (): void => undefined;

/**
 * Returns a context for a test of single components. It has the given parts, default options and a clock that stands still. Getters among
 * the parts stay getters.
 */
export function fakeContext(parts: Parts = {}): Context {
  const defaults = {
    replica: 1,
    ports: {},
    clock: { nowMs: (): number => 0, wallMs: (): number => 0 },
    host: { log: noop, observe: { proposed: noop, watchEvents: noop } },
    nowMs: (): number => context.clock.nowMs(),
    requestFlush: noop,
    stalls: { holds: (): boolean => false },
  };
  const context = Object.defineProperties(defaults, Object.getOwnPropertyDescriptors(parts)) as unknown as Context;
  return Object.assign(context, { options: { ...defaultEngineOptions, ...parts.options } });
}
