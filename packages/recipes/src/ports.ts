import type { Caller, Clock, EngineApi } from '@grove/engine';
import type { Credential } from '@grove/wire';

/** The part of the engine's API that the service uses. */
export type RecipeServiceEngine = Pick<
  EngineApi,
  | 'call'
  | 'authenticate'
  | 'authenticateInSession'
  | 'ephemeralsOf'
  | 'openSession'
  | 'keepAlive'
  | 'closeSession'
  | 'findSession'
  | 'openWatch'
  | 'chargeWait'
  | 'policyZxid'
  | 'appliedZxid'
  | 'diagnosis'
>;

/** The connection identities and credentials used to authorize a call. */
export interface CallerAuth {
  readonly caller?: Caller;
  readonly credentials: readonly Credential[];
  /** The caller's own session, whose identities count too. */
  readonly session?: SessionKey | undefined;
  /** The size of the encoded request, which the decoded request keeps in memory. */
  readonly requestBytes?: number;
}

export interface SessionKey {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
}

export interface Failure {
  readonly ok: false;
  /** The ErrorCode of the failure. */
  readonly code: number;
  readonly message: string;
  readonly retryAfterMs?: number | undefined;
  /** For an operation of the caller's own that has failed: its path, its index, and the encoded MultiResponse. */
  readonly operation?: { readonly path: string; readonly multi: { readonly part: number; readonly response: Uint8Array } } | undefined;
}

export type Result<T> = { readonly ok: true; readonly value: T } | Failure;

export interface RecipeServicePorts {
  readonly engine: RecipeServiceEngine;
  readonly clock: Clock;
}

/** Returns a copy of the `CallerAuth` in which the credentials are replaced by the identities that `engine.authenticate` verified. */
export function asAuthenticated({ caller, session }: CallerAuth, authenticated: readonly string[]): CallerAuth {
  const { authorization: _verified, ...connection } = caller ?? { identities: [] };
  return { caller: { ...connection, authenticated }, credentials: [], session };
}
