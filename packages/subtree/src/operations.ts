import type { Acl } from '@grove/wire';
import { grants } from './acls';
import type { Cluster, Part, Write } from './cluster';
import { Right } from './codes';
import type { Version, Znode } from './znode';

// The conditional writes. Each uses the strongest condition that the cluster's feature level offers.

export function createParts(znode: Znode, acl: readonly Acl[] | undefined, nextSequence: number): Part[] {
  const { path, lifetime: { kind, ttlMs } = { kind: 'persistent', ttlMs: 0 } } = znode;
  const optional = { ...(acl !== undefined && { acl }), ...(ttlMs !== 0 && { ttlMs }), ...(nextSequence > 0 && { nextSequence }) };
  const create: Part = { type: 'create', path, ...dataOf(znode), kind, sequential: false, ...optional };
  // Under another ACL, the caller may not be allowed to write.
  const marksFile = znode.isEmptyFile === true && (acl === undefined || grants(acl, [], Right.write));
  return marksFile ? [create, { type: 'setData', path, ...dataOf(znode), version: null }] : [create];
}

export function checkPart(cluster: Cluster, path: string, { version, czxid, aversion }: Version): Part {
  return { type: 'check', path, version, ...(cluster.has('restoreFields') && { expectedCzxid: czxid, expectedAversion: aversion }) };
}

export function overwriteParts(cluster: Cluster, znode: Znode, old: Version): Part[] {
  const setData: Part = { type: 'setData', path: znode.path, ...dataOf(znode), version: old.version };
  return cluster.has('restoreFields') ? [checkPart(cluster, znode.path, old), setData] : [setData];
}

/** At feature level 4, only a put detects that a znode was deleted and created again, and a put cannot be part of a multi. */
export function overwriteAlone(cluster: Cluster, znode: Znode, old: Version): Write {
  const { path, data } = znode;
  return cluster.has('expectedMzxid') && !cluster.has('restoreFields') && data !== null && data !== undefined
    ? { type: 'put', path, data, expectedMzxid: old.mzxid }
    : { type: 'multi', parts: overwriteParts(cluster, znode, old) };
}

export function deletePart(cluster: Cluster, path: string, { version, mzxid, aversion }: Version): Part {
  return {
    type: 'delete',
    path,
    version,
    ...(cluster.has('expectedMzxid') && { expectedMzxid: mzxid }),
    ...(cluster.has('restoreFields') && { expectedAversion: aversion }),
  };
}

export function setAcl(cluster: Cluster, path: string, acl: readonly Acl[], { aversion, czxid }: Version): Write {
  return { type: 'setAcl', path, acl, aversion, ...(cluster.has('restoreFields') && { expectedCzxid: czxid }) };
}

function dataOf({ data }: Znode): { readonly data: Uint8Array; readonly noData?: true } {
  return { data: data ?? new Uint8Array(0), ...(data === null && { noData: true }) };
}
