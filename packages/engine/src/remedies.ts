import { CauseMessage, ErrorCode, OperationField } from '@grove/wire';

const PATH_RULE =
  'a path must be absolute, and must not contain empty, "." or ".." segments, control or private use characters, or characters from U+FFF0 up';

/**
 * Remedies for the refusals whose own text is short, or cannot be changed because replaying an old log must reproduce it. A replica appends the
 * remedy to the response that it sends. Every other refusal states its remedy where it is raised.
 */
const REMEDIES: Partial<Record<keyof typeof CauseMessage, string>> = {
  INVALID_PATH: PATH_RULE,
  RESERVED_ZNODE: 'the root and /zookeeper belong to the cluster, so delete only the other znodes',
  LIVE_LOCK:
    'find it with `grove ephemerals`, and stop its client; break_locks (`grove rm --break-locks`) can leave the lock with two holders',
  SESSION_REQUIRED: 'open a session, or create a persistent znode',
  EPHEMERAL_ANCESTOR: 'choose another path',
  TOO_MANY_ACLS: 'apply the operation to fewer znodes at a time',
  NESTED_QUOTA: 'find that quota with `grove quota list`, and change or remove it',
  TOO_MANY_QUOTAS: 'remove a quota, or set one on a common ancestor instead of several',
  RESERVED_QUOTA_PATH: 'choose another subtree',
  QUOTA_HAS_CHILDREN: 'delete those children under /zookeeper/quota first',
  POLICY_IN_MULTI: 'send the change as a request of its own',
  EMPTY_ACL: 'give it at least one entry',
  ACL_TOO_LONG: 'use fewer entries, or a role of the access policy',
  IDENTITY_TOO_LONG: 'use a shorter identity, or a role of the access policy',
  INVALID_IDENTITY: 'use an identity such as world:anyone, ip:10.0.0.0/8, digest:USER:HASH or user:NAME',
  ACL_NEEDS_LOGIN: 'authenticate first, or name an identity instead of auth',
};

/** The messages of the operations that fail without one. */
const BARE_REFUSALS: readonly (readonly [code: number, field: number, message: string])[] = [
  [ErrorCode.BADARGUMENTS, OperationField.addWatch, `the watch mode or the path is invalid; ${PATH_RULE}`],
  [ErrorCode.BADARGUMENTS, OperationField.setWatches, 'a path is invalid, or the cursor is not from this cluster; set the watches again'],
  [ErrorCode.BADARGUMENTS, OperationField.addAuth, 'the session has too many identities; use a new session for further credentials'],
  [ErrorCode.NONODE, OperationField.removeQuota, 'the path has no quota; see `grove quota list`'],
  [ErrorCode.NOAUTH, OperationField.setQuota, 'setting a quota requires the CREATE permission on /zookeeper/quota'],
  [ErrorCode.NOAUTH, OperationField.removeQuota, 'removing a quota requires the DELETE permission on /zookeeper/quota'],
];

const CODES_WITH_CAUSES: readonly number[] = [ErrorCode.BADARGUMENTS, ErrorCode.INVALIDACL, ErrorCode.OUTCOMEUNKNOWN, ErrorCode.NOTEMPTY];

/** The message with the remedy, by the message without it. */
const remedied = new Map<string, string>(
  Object.entries(REMEDIES).map(([cause, remedy]) => {
    const bare = CauseMessage[cause as keyof typeof CauseMessage];
    return [bare, `${bare}; ${remedy}`];
  }),
);

/** Returns false if a failure of the tree has neither a remedy nor a named cause, so that common failures need not be decoded. */
export function mayHaveRemedy(code: number, field: number): boolean {
  return CODES_WITH_CAUSES.includes(code) || withRemedy(code, '', field) !== '';
}

/** Returns the message of a refusal, followed by the remedy for its cause. `field` is the operation's field number. Idempotent. */
export function withRemedy(code: number, message: string, field = 0): string {
  if (message !== '') return remedied.get(message) ?? message;
  return BARE_REFUSALS.find((each) => each[0] === code && each[1] === field)?.[2] ?? '';
}
