import { call, CallError } from '../../calls';
import { formatCount } from '../../human';
import { isMasked, isSameAcl } from '../acl/acl-rules';
import { callInOrder } from '../in-order';
import { parentOf } from '../paths';
import { readStats } from '../read-stats';
import { isEphemeral, type Stat, type Znode } from '../znode';
import { lifetimeOf, nextSequenceOf, type AclReader } from './read-subtree';
import { forEachParallel, type Task } from './task';
import { kinds, parentRecordOf, pathIn, sizeOf, type ZnodeRecord } from './znode-record';

/** The fields of GetServerInfo that limit a transfer. */
export interface ServerLimits {
  readonly featureLevel: number;
  readonly maxDataBytes: number;
  readonly maxFrameBytes: number;
  readonly maxMultiParts: number;
}

/** The operations that write one znode. They are always in the same multi. */
export interface Step {
  readonly path: string;
  readonly action: 'create' | 'overwrite' | 'keep';
  /** The mzxid of the znode that is already in the destination, if any. */
  readonly mzxid?: string | undefined;
  readonly parts: readonly object[];
}

export interface WritePlan {
  readonly destination: string;
  /** Parents precede their children. */
  readonly steps: readonly Step[];
  /** The sequence counters that the steps leave too low. */
  readonly counters: readonly { readonly path: string; readonly next: number }[];
  readonly dataBytes: number;
  /** The destination's parent, if it must be created. */
  readonly missingParent: string | null;
  /** True if the destination exists and has data or children. */
  readonly isOccupied: boolean;
  readonly limits: ServerLimits;
}

/** Compares records with the destination and decides how each one is written. Throws if one of them cannot be written safely. */
export async function planWrites(records: readonly ZnodeRecord[], destination: string, acls: AclReader, task: Task): Promise<WritePlan> {
  const { signal } = task;
  const limits = await call<ServerLimits>('GetServerInfo', {}, { signal });
  for (const record of records) checkRecord(record, pathIn(destination, record.path), limits);
  await callInOrder('Sync', {}, signal);
  const [root, parent] = await readStats([destination, parentOf(destination)], signal);
  const stats =
    root === 'missing'
      ? []
      : await readStats(
          records.map(({ path }) => pathIn(destination, path)),
          signal,
        );
  const existing = new Map<ZnodeRecord, Stat>();
  for (const [index, record] of records.entries()) {
    const stat = stats[index] ?? 'missing';
    if (stat === 'unreadable') throw new CallError('permission_denied', 'NOAUTH', `${pathIn(destination, record.path)} cannot be read.`);
    if (stat !== 'missing') existing.set(record, stat);
  }
  const updates = new Map<ZnodeRecord, Step>();
  await forEachParallel(task, 'Comparing with the destination', [...existing], async ([record, stat]) => {
    updates.set(record, await updateStep(record, pathIn(destination, record.path), stat, acls, signal));
  });
  const missingParent = parent === 'missing' ? parentOf(destination) : null;
  return {
    destination,
    steps: records.map(
      (record) => updates.get(record) ?? createStep(record, pathIn(destination, record.path), record.path === '' ? missingParent : null),
    ),
    counters: laggingCounters(records, existing).map(({ path, nextSequence }) => ({ path: pathIn(destination, path), next: nextSequence })),
    dataBytes: records.reduce((sum, record) => sum + sizeOf(record), 0),
    missingParent,
    isOccupied: typeof root === 'object' && (root.dataLength ?? 0) + (root.numChildren ?? 0) > 0,
    limits,
  };
}

/** Returns true if `plan` changes no existing znode other than those that the user saw in `confirmed`, in the state that the user saw. */
export function isCoveredBy(plan: WritePlan, confirmed: WritePlan): boolean {
  const overwrites = ({ steps }: WritePlan): string[] =>
    steps.filter(({ action }) => action === 'overwrite').map(({ path, mzxid = '0' }) => `${mzxid} ${path}`);
  const seen = new Set(overwrites(confirmed));
  const exists = ({ steps }: WritePlan): boolean => steps[0]?.action !== 'create';
  return (
    (exists(confirmed) || !exists(plan)) && (confirmed.isOccupied || !plan.isOccupied) && overwrites(plan).every((key) => seen.has(key))
  );
}

function checkRecord(record: ZnodeRecord, path: string, { maxDataBytes }: ServerLimits): void {
  if (record.acl?.some(isMasked) === true)
    throw new Error(
      `The password hashes in the ACL for ${path} are masked. Read the source with the admin permission, or clear "Keep ACLs".`,
    );
  if (sizeOf(record) > maxDataBytes) {
    throw new Error(
      `The data for ${path} has ${formatCount(sizeOf(record))} bytes, but the limit is ${formatCount(maxDataBytes)}. Remove it, or raise --data-max-bytes on the replicas.`,
    );
  }
}

function dataFieldsOf({ data }: ZnodeRecord): object {
  return data === null ? { noData: true } : { data: data ?? '' };
}

function createStep(record: ZnodeRecord, path: string, missingParent: string | null): Step {
  const { lifetime: { kind, ttlMs } = { kind: 'persistent', ttlMs: 0 }, acl = [], isEmptyFile } = record;
  const parts = [
    ...(missingParent === null ? [] : [{ create: { path: missingParent, parents: true } }]),
    { create: { path, ...dataFieldsOf(record), kind: kinds[kind], ttlMs, acl } },
    // As in `grove import`, version 1 marks an empty file. Under any other ACL than the default, the caller may not be allowed to write.
    ...(isEmptyFile && acl.every(({ rights = 0, identity }) => identity?.scheme === 'world' && (rights & 2) !== 0)
      ? [{ setData: { path, ...dataFieldsOf(record) } }]
      : []),
  ];
  return { path, action: 'create', parts };
}

async function updateStep(record: ZnodeRecord, path: string, stat: Stat, acls: AclReader, signal: AbortSignal): Promise<Step> {
  if (isEphemeral(stat)) throw new Error(`${path} is ephemeral, so its data would be lost when its session ends. Delete it first.`);
  // In a znode of another kind the data could expire, and under another ACL it could be exposed. A multi can change neither.
  const lifetime = lifetimeOf(stat);
  if (record.lifetime !== undefined && (record.lifetime.kind !== lifetime.kind || record.lifetime.ttlMs !== lifetime.ttlMs))
    throw new Error(`${path} exists with a different kind or TTL. Delete it first.`);
  if (record.acl !== undefined && !isSameAcl(record.acl, (await acls.read(path, stat, signal)) ?? record.acl))
    throw new Error(`${path} exists with a different ACL. Delete it first, or clear "Keep ACLs".`);
  const { version = 0, dataLength = 0, mzxid } = stat;
  const step = (action: Step['action'], part: object): Step => ({ path, action, mzxid, parts: [part] });
  const keep = step('keep', { check: { path, ...(record.data !== undefined && { version }) } });
  if (record.data === undefined) return keep;
  if (dataLength === sizeOf(record)) {
    const { data = '', noData } = await callInOrder<Znode>('GetData', { path }, signal);
    if ((noData === true ? null : data) === record.data) return keep;
  }
  return step('overwrite', { setData: { path, version, ...dataFieldsOf(record) } });
}

function laggingCounters(records: readonly ZnodeRecord[], existing: ReadonlyMap<ZnodeRecord, Stat>): readonly ZnodeRecord[] {
  const created = new Map<string, number>();
  for (const { path } of records.filter((record) => record.path !== '' && !existing.has(record))) {
    created.set(parentRecordOf(path), (created.get(parentRecordOf(path)) ?? 0) + 1);
  }
  return records.filter((record) => {
    const children = created.get(record.path) ?? 0;
    // The cluster deletes an empty container once its counter shows that it had a child.
    if (record.lifetime?.kind === 'container' && children === 0) return false;
    return record.nextSequence > nextSequenceOf(existing.get(record) ?? {}) + children;
  });
}
