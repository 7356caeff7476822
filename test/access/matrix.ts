import { rightNames, type AccessRule } from '@grove/access-policy';
import type { OperationName, UnaryOperationName } from './protocol-clients';

/** The expected result of each operation under each access rule. Derived from docs/operations/access-control.md, not from the code. */

const subject = 'role:team';

/**
 * The columns of the table of expected results. Each column names a subtree, /m/NAME. In the `listed` subtree, the ACLs of the znodes allow
 * only reads.
 */
export const areas = ['none', 'read', 'write', 'create', 'delete', 'admin', 'all', 'noWrite', 'denied', 'listed'] as const;

export const rules: readonly AccessRule[] = [
  ...rightNames.map((right) => ({ path: `/m/${right}`, who: subject, allow: [right] })),
  { path: '/m/all', who: subject, allow: rightNames },
  { path: '/m/noWrite', who: subject, allow: rightNames, deny: ['write'] },
  // A deny rule on an ancestor overrides an allow rule on a descendant, even if the two rules match different identities of the caller.
  { path: '/m/denied', who: 'ip:127.0.0.0/8', deny: rightNames },
  { path: '/m/denied/in', who: subject, allow: rightNames },
  { path: '/m/listed', who: subject, allow: rightNames },
];

const [OK, NO, MISS, DUP, VER] = ['OK', 'NOAUTH', 'NONODE', 'NODEEXISTS', 'BADVERSION'];

/**
 * Each row holds an operation, whether the operation's znode exists, and the result that a member of the `team` role gets in each subtree.
 */
// prettier-ignore
export const table: readonly (readonly [OperationName, boolean, ...string[]])[] = [
  //                     none read  write create delete admin all   noWrite denied listed
  ['exists',      true,  NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['exists',      false, NO,  MISS, NO,   NO,    NO,    NO,   MISS, MISS,   NO,    MISS],
  ['getData',     true,  NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['getData',     false, NO,  MISS, NO,   NO,    NO,    NO,   MISS, MISS,   NO,    MISS],
  ['getChildren', true,  NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['count',       true,  NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['check',       true,  NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['getAcl',      true,  NO,  OK,   NO,   NO,    NO,    OK,   OK,   OK,     NO,    OK],
  ['setData',     true,  NO,  NO,   OK,   NO,    NO,    NO,   OK,   NO,     NO,    NO],
  ['setData',     false, NO,  NO,   MISS, NO,    NO,    NO,   MISS, NO,     NO,    MISS],
  ['create',      false, NO,  NO,   NO,   OK,    NO,    NO,   OK,   OK,     NO,    NO],
  ['create',      true,  NO,  DUP,  NO,   DUP,   NO,    NO,   DUP,  DUP,    NO,    NO],
  ['sequential',  false, NO,  NO,   NO,   OK,    NO,    NO,   OK,   OK,     NO,    NO],
  ['multiCreate', false, NO,  NO,   NO,   OK,    NO,    NO,   OK,   OK,     NO,    NO],
  ['delete',      true,  NO,  NO,   NO,   NO,    OK,    NO,   OK,   OK,     NO,    NO],
  ['delete',      false, NO,  NO,   NO,   NO,    MISS,  NO,   MISS, MISS,   NO,    NO],
  ['setAcl',      true,  NO,  NO,   NO,   NO,    NO,    OK,   OK,   OK,     NO,    NO],
];

/** Like `table`. `putIf` expects an mzxid that no znode has. */
// prettier-ignore
export const unaryTable: readonly (readonly [UnaryOperationName, boolean, ...string[]])[] = [
  //                     none read  write create delete admin all   noWrite denied listed
  ['getSubtree',  true,  NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['getSubtree',  false, NO,  OK,   NO,   NO,    NO,    NO,   OK,   OK,     NO,    OK],
  ['put',         true,  NO,  NO,   OK,   NO,    NO,    NO,   OK,   NO,     NO,    NO],
  ['put',         false, NO,  NO,   NO,   OK,    NO,    NO,   OK,   OK,     NO,    NO],
  ['putIf',       true,  NO,  NO,   NO,   NO,    NO,    NO,   VER,  NO,     NO,    NO],
  ['putIf',       false, NO,  NO,   VER,  NO,    NO,    NO,   VER,  NO,     NO,    VER],
];

/** The children of /m that a member of the `team` role can see. */
export const visibleAreas = ['all', 'listed', 'noWrite', 'read'];

/**
 * The kind of caller.
 * `unauthorized`: authenticated, but matched by no rule.
 * `anonymous`: gets NOAUTH in a session (which may still authenticate) and AUTHFAILED in unary calls.
 * `refused`: presents an invalid credential.
 */
export type CallerKind = 'team' | 'admin' | 'unauthorized' | 'anonymous' | 'refused';

export function expected(callerKind: CallerKind, hasSession: boolean, row: readonly string[]): readonly string[] {
  if (callerKind === 'team') return row;
  const isRefused = callerKind === 'refused' || (callerKind === 'anonymous' && !hasSession);
  return row.map(() => (callerKind === 'admin' ? (row[areas.indexOf('all')] ?? '') : isRefused ? 'AUTHFAILED' : NO));
}
