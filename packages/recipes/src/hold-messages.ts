import type { CallOptions, HoldRequest as HoldFields, RequestOf, ResponseOf } from '@grove/wire';

type Optional = 'election' | 'kazooNaming' | 'acl' | 'keepsSessionAlive';

export interface HoldRequest extends Omit<HoldFields, Optional>, Partial<Pick<HoldFields, Optional>> {
  /** The caller's own session, in which the lock node is created. */
  readonly session?: Pick<CallOptions, 'sessionId' | 'sessionSecret'>;
  /** A zxid that the caller knew before its first call with this ID. */
  readonly zxidBeforeFirstAttempt?: number;
  readonly credentials: CallOptions['credentials'];
}

export function holdRequestOf({ call, ...fields }: RequestOf<'Hold'>): HoldRequest {
  const { credentials, sessionId, sessionSecret, zxidBeforeFirstAttempt } = call;
  return { ...fields, credentials, zxidBeforeFirstAttempt, ...(sessionId !== 0 && { session: { sessionId, sessionSecret } }) };
}

type Fields<Name extends keyof ResponseOf<'Hold'>> = Pick<ResponseOf<'Hold'>, 'token' | 'znode' | 'sessionId' | 'zxid' | Name>;

/** The fields that a response has in each state. */
export type HoldResponse =
  | ({ readonly state: 'queued' } & Fields<'ahead' | 'holder'>)
  | ({ readonly state: 'held' } & Fields<'validMs' | 'nextCallMs'>)
  | { readonly state: 'lost'; readonly reason: string };
