import { rightNames, type AccessRule } from '@grove/wire';
import type { Verb } from './ways-in';

/** What each operation answers under each rule, written down from deploy/access.md and not from the code. */

const who = 'role:team';

/** The columns of the table: each is a subtree /m/NAME. In `listed` the znodes' own lists allow reading alone. */
export const areas = ['none', 'read', 'write', 'create', 'delete', 'admin', 'all', 'noWrite', 'denied', 'listed'] as const;

export const rules: readonly AccessRule[] = [
  ...rightNames.map((right) => ({ path: `/m/${right}`, who, allow: [right] })),
  { path: '/m/all', who, allow: rightNames },
  { path: '/m/noWrite', who, allow: rightNames, deny: ['write'] },
  // A denial above, by another name, wins over a grant below.
  { path: '/m/denied', who: 'ip:127.0.0.0/8', deny: rightNames },
  { path: '/m/denied/in', who, allow: rightNames },
  { path: '/m/listed', who, allow: rightNames },
];

const [OK, NO, MISS, DUP] = ['OK', 'NOAUTH', 'NONODE', 'NODEEXISTS'];

/** Operation, whether its znode exists, and the answer to a member of the team in each area. */
// prettier-ignore
export const table: readonly (readonly [Verb, boolean, ...string[]])[] = [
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

/** What a member of the team finds below /m. */
export const visibleAreas = ['all', 'listed', 'noWrite', 'read'];

/**
 * `stranger`: proved, and in no rule. `anonymous`: a session may still log in, so its requests are NOAUTH, and single calls AUTHFAILED.
 * `refused`: its credential is wrong.
 */
export type Standing = 'team' | 'admin' | 'stranger' | 'anonymous' | 'refused';

export function expected(standing: Standing, hasSession: boolean, row: readonly string[]): readonly string[] {
  if (standing === 'team') return row;
  const isRefused = standing === 'refused' || (standing === 'anonymous' && !hasSession);
  return row.map(() => (standing === 'admin' ? (row[areas.indexOf('all')] ?? '') : isRefused ? 'AUTHFAILED' : NO));
}
