import type { ImportBatch, ImportChange, ImportedZnode } from '@grove/wire';
import type { SessionResult } from '../api';
import { ROOT } from './member-commands';
import type { TestReplica } from './test-cluster';

/** Returns the change that imports a persistent znode, unless `fields` specifies another kind. */
export function importedZnode(path: string, czxid: number, fields: Partial<ImportedZnode> = {}): ImportChange {
  const stat = { czxid, mzxid: czxid, pzxid: czxid, ctimeMs: 1_000, mtimeMs: 1_000, version: 0, creations: 0, aversion: 0 };
  return { znode: { path, data: null, acl: [], kind: 'persistent', owner: 0n, ttlMs: 0, ...stat, ...fields } };
}

/** Sends a batch as the superuser. `result` is set once the replica answers. */
export function requestImport(
  via: TestReplica,
  batch: ImportBatch,
  identity = `x509:${ROOT}`,
): { result: SessionResult<{ zxid: number }> | null } {
  const request: ReturnType<typeof requestImport> = { result: null };
  const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, caller: { identities: [identity] } };
  via.engine?.importState(call, batch, (result) => {
    request.result = result;
  });
  return request;
}
