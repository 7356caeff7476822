import type { EngineApi } from '../api';
import type { Context } from '../context';

/** Returns an engine's private context, or null before it has joined a cluster. */
export function contextOf(engine: EngineApi | null | undefined): Context | null {
  if (engine === null || engine === undefined) return null;
  const { context } = engine as { context?: Context | null };
  // Otherwise the checks that use the context would silently check nothing.
  if (context === undefined) throw new Error('the engine has no private field `context`');
  return context;
}

/** Like `contextOf`, for an engine that must be a member of a cluster. */
export function memberContextOf(engine: EngineApi | null | undefined): Context {
  const context = contextOf(engine);
  if (context === null) throw new Error('the replica is not a member of a cluster');
  return context;
}
