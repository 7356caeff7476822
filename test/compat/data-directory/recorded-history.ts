import type { GroveClient } from '@grove/typescript';

/** Two past states of a recording, and what the release answered when it was asked about them. */
export interface RecordedHistory {
  readonly moments: Moments;
  readonly answers: object;
}

export interface Moments {
  /** A state from before the replicas were restarted, in which `/past` is complete. */
  readonly earlier: number;
  /** A state from after the last recorded write. */
  readonly later: number;
}

/** Overwrites a secret and purges the history, so that the recorded state has the zxid of a purge. */
export async function purgeSecret(admin: GroveClient): Promise<void> {
  await admin.put('/purged', 'secret');
  await admin.put('/purged', 'public');
  await admin.history.purge();
}

/** Creates `/past` with the operations of feature level 4. */
export async function writePast(admin: GroveClient): Promise<void> {
  const { stat } = await admin.put('/past/changed', 'first', { parents: true });
  await admin.put('/past/changed', 'second', { expectedMzxid: stat.mzxid });
  await admin.put('/past/deleted/child', 'restorable', { parents: true });
  await admin.advanceSequence('/past', 5_000);
  await admin.create('/past/job-', null, { sequential: true });
}

/** Deletes and restores a subtree, which logs the fields of feature level 5: a sequence counter and conditions on ACL versions. */
export async function restorePast(admin: GroveClient): Promise<void> {
  await admin.create('/restored/job-', 'first', { sequential: true, parents: true });
  await admin.advanceSequence('/restored', 9_000);
  const { zxid } = await admin.create('/restored/job-', 'second', { sequential: true });
  await admin.delete('/restored', { subtree: true });
  await admin.history.restore('/restored', zxid);
  await admin.setAcl('/restored', [{ rights: 1, identity: { scheme: 'world', id: 'anyone' } }]);
  await admin.history.restore('/restored', zxid, { overwrite: true });
}

/** Makes every type of change to `/past`. */
export async function changePast(admin: GroveClient): Promise<void> {
  await admin.put('/past/changed', 'third');
  await admin.setAcl('/past/changed', [{ rights: 1, identity: { scheme: 'world', id: 'anyone' } }]);
  await admin.delete('/past/deleted', { subtree: true, expectedMzxid: (await admin.getData('/past/deleted')).stat.mzxid });
  await admin.put('/past/newer', 'new');
}

/** Runs each kind of history query as the superuser. Returns the responses in a JSON-serializable form. */
export async function queryHistory({ history }: GroveClient, { earlier, later }: Moments): Promise<object> {
  const changes = [];
  for await (const change of history.changes('/', { recursive: true, until: later })) changes.push(change);
  const middle = changes[changes.length >> 1];
  if (middle === undefined) throw new Error('the history is empty');
  const resumed = [];
  for await (const change of history.changes('/', { recursive: true, beforeCursor: middle.cursor, limit: 3 })) resumed.push(change);
  const responses = {
    purgedZxid: (await history.info()).purgedZxid,
    changes,
    resumed,
    atZxid: await history.subtree('/', earlier),
    atTime: await history.getChildren('/watched', new Date(middle.timeMs)),
    diff: await history.diff('/past', earlier, { to: later }),
    restorePlan: (await history.restore('/past', earlier, { dryRun: true, overwrite: true, deleteNewer: true })).steps,
  };
  return JSON.parse(JSON.stringify(responses, withBase64)) as object;
}

function withBase64(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const original = this[key];
  return ArrayBuffer.isView(original) ? Buffer.from(original as Uint8Array).toString('base64') : value;
}
