import { ErrorCode } from './error-code';
import { OperationField } from './operation-table';

/**
 * Remedies for the refusals whose own text cannot be changed: below feature level 6, the message of a write that fails when it is applied
 * is hashed into the state digest, and some of these messages are empty. Replaying an old log must reproduce them. A replica appends the remedy
 * to the response that it sends. Every other refusal states its remedy where it is raised.
 *
 * An entry is selected by the cause, never by the code alone: by a pattern of the message, or by the field number of an operation that
 * fails without a message.
 */
type Cause = RegExp | number;

const NONE = [] as const;

const PATH_RULE =
  'a path must be absolute, and must not contain empty, "." or ".." segments, control or private use characters, or characters from U+FFF0 up';

const REMEDIES: ReadonlyMap<number, readonly (readonly [cause: Cause, remedy: string])[]> = new Map([
  [
    ErrorCode.BADARGUMENTS,
    [
      [/^invalid path$| is not a valid path$/, PATH_RULE],
      [OperationField.addWatch, `the watch mode or the path is invalid; ${PATH_RULE}`],
      [OperationField.setWatches, 'a path is invalid, or the cursor is not from this cluster; set the watches again'],
      [OperationField.addAuth, 'the session has too many identities; use a new session for further credentials'],
      [/^a reserved znode cannot/, 'the root and /zookeeper belong to the cluster, so delete only the other znodes'],
      [/^\d+ znodes would be deleted/, 'delete the subtree in parts, as `grove rm -r` does'],
      [/^more than \d+ parents are missing/, 'create the upper parents first'],
      [/^an ephemeral znode needs a session/, 'open a session, or create a persistent znode'],
      [/one of its ancestors is ephemeral/, 'choose another path'],
      [/^too many different access control lists/, 'apply the operation to fewer znodes at a time'],
      [/^quotas cannot be nested/, 'find that quota with `grove quota list`, and change or remove it'],
      [/^too many quotas/, 'remove a quota, or set one on a common ancestor instead of several'],
      [/^a quota cannot be set on/, 'choose another subtree'],
      [/^cannot remove the quota/, 'delete those children under /zookeeper/quota first'],
      [/^the access policy cannot be changed in a multi/, 'send the change as a request of its own'],
    ],
  ],
  [
    ErrorCode.INVALIDACL,
    [
      [/^the access control list is empty/, 'give it at least one entry'],
      [/^the access control list is too long|^an identity is too long/, 'use fewer or shorter entries, or a role of the access policy'],
      [/unknown scheme/, 'use an identity such as world:anyone, ip:10.0.0.0/8, digest:USER:HASH or user:NAME'],
      [/requires an authenticated caller/, 'authenticate first, or name an identity instead of auth'],
    ],
  ],
  [ErrorCode.NONODE, [[OperationField.removeQuota, 'the path has no quota; see `grove quota list`']]],
  [
    ErrorCode.NOAUTH,
    [
      [OperationField.setQuota, 'setting a quota requires the CREATE permission on /zookeeper/quota'],
      [OperationField.removeQuota, 'removing a quota requires the DELETE permission on /zookeeper/quota'],
    ],
  ],
  [
    ErrorCode.COMPACTED,
    [[/^the requested events are no longer|^the watch fell too far behind/, 'read the current state, then start a new watch']],
  ],
]);

/** Returns false if `withRemedy` changes no message of this code and operation, so that common failures need not be decoded. */
export function mayHaveRemedy(code: number, field: number): boolean {
  for (const [cause] of REMEDIES.get(code) ?? NONE) if (typeof cause !== 'number' || cause === field) return true;
  return false;
}

/** Returns the message of a refusal, followed by the remedy for its cause. `field` is the operation's field number. Idempotent. */
export function withRemedy(code: number, message: string, field = 0): string {
  for (const [cause, remedy] of REMEDIES.get(code) ?? NONE) {
    if (typeof cause === 'number') {
      if (cause === field && message === '') return remedy;
    } else if (cause.test(message)) return message.endsWith(remedy) ? message : `${message}; ${remedy}`;
  }
  return message;
}
