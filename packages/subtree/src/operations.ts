import type { Acl } from '@grove/wire';
import { grants } from './acls';
import type { Part, Write } from './cluster';
import { Right } from './codes';
import type { Version, Znode } from './znode';

// The conditional writes. Their conditions identify the planned state of a znode exactly.

export function createParts(znode: Znode, acl: readonly Acl[] | undefined, nextSequence: number): Part[] {
  const { path, lifetime: { kind, ttlMs } = { kind: 'persistent', ttlMs: 0 } } = znode;
  const optional = { ...(acl !== undefined && { acl }), ...(ttlMs !== 0 && { ttlMs }), ...(nextSequence > 0 && { nextSequence }) };
  // An empty container is probably a recipe's, which must be kept if it is written to later.
  const forRecipe = kind === 'container' && acl === znode.acl && (znode.data?.length ?? 0) === 0 && znode.isEmptyFile !== true;
  const create: Part = { type: 'create', path, ...dataOf(znode), kind, sequential: false, ...optional, ...(forRecipe && { forRecipe }) };
  // Under another ACL, the caller may not be allowed to write.
  const marksFile = znode.isEmptyFile === true && (acl === undefined || znode.isWritable === true || grants(acl, [], Right.write));
  return marksFile ? [create, { type: 'setData', path, ...dataOf(znode), version: null }] : [create];
}

export function checkPart(path: string, { version, czxid, aversion }: Version): Part {
  return { type: 'check', path, version, expectedCzxid: czxid, expectedAversion: aversion };
}

export function overwriteParts(znode: Znode, old: Version): Part[] {
  return [checkPart(znode.path, old), { type: 'setData', path: znode.path, ...dataOf(znode), version: old.version }];
}

export function deletePart(path: string, { version, mzxid, aversion }: Version): Part {
  return { type: 'delete', path, version, expectedMzxid: mzxid, expectedAversion: aversion };
}

export function setAcl(path: string, acl: readonly Acl[], { aversion, czxid }: Version): Write {
  return { type: 'setAcl', path, acl, aversion, expectedCzxid: czxid };
}

function dataOf({ data }: Znode): { readonly data: Uint8Array; readonly noData?: true } {
  return { data: data ?? new Uint8Array(0), ...(data === null && { noData: true }) };
}
