import { CallError } from '../../calls';
import type { Identity } from '../acl/acl-rules';
import type { StoredAcl } from '../acl/save-acl';
import { callInOrder } from '../in-order';
import { isReserved } from '../paths';
import { isEphemeral, type Acl, type Stat } from '../znode';
import { forEachParallel, type Task } from './task';
import { checkLimits, kinds, parentRecordOf, pathIn, type Lifetime, type ZnodeRecord } from './znode-record';

const pageSize = 2_000;

interface SubtreeNode {
  readonly path: string;
  readonly data?: string;
  readonly noData?: boolean;
  readonly stat?: Stat;
  readonly unreadable?: boolean;
}

interface SubtreePage {
  readonly nodes?: readonly SubtreeNode[];
  readonly nextPageToken?: string;
  readonly zxid?: string;
}

/** A record with the stat of the znode that it was read from. */
export interface SourceRecord extends ZnodeRecord {
  readonly stat: Stat;
}

export interface Subtree {
  /** Parents precede their children. */
  readonly records: readonly SourceRecord[];
  /** The absolute paths of the ephemeral znodes, which have no records. */
  readonly ephemerals: readonly string[];
}

/** Reads ACLs. Each ACL needs a request, so the ACLs that a preview has read are reused if their znodes' stats show no change. */
export class AclReader {
  private readonly known = new Map<string, readonly Acl[]>();

  /** Returns null if the znode no longer exists. */
  async read(path: string, stat: Stat, signal: AbortSignal): Promise<readonly Acl[] | null> {
    const keyOf = ({ czxid = '0', aversion = 0 }: Stat): string => `${czxid} ${aversion} ${path}`;
    const known = this.known.get(keyOf(stat));
    if (known !== undefined) return known;
    try {
      const { acl = [], stat: now = {} } = await callInOrder<StoredAcl>('GetAcl', { path }, signal);
      this.known.set(keyOf(now), acl);
      return acl;
    } catch (error) {
      if (error instanceof CallError && error.reason === 'NONODE') return null;
      throw error;
    }
  }
}

/** Lists a subtree, parents first. The listing includes every write that was acknowledged before the call. */
export async function* listSubtree(path: string, withoutData: boolean, signal: AbortSignal): AsyncGenerator<readonly SubtreeNode[]> {
  let pageToken = '';
  do {
    const request = { path, pageSize, withoutData, pageToken, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } };
    const page = await callInOrder<SubtreePage>('GetSubtree', request, signal);
    yield page.nodes ?? [];
    pageToken = page.nextPageToken ?? '';
  } while (pageToken !== '');
}

/** Reads a subtree, without /zookeeper, and with its ACLs if `acls` is given. Throws if a znode is unreadable. */
export async function readSubtree(root: string, acls: AclReader | null, task: Task): Promise<Subtree> {
  const records = new Map<string, SourceRecord>();
  const ephemerals: string[] = [];
  let dataBytes = 0;
  for await (const nodes of listSubtree(root, false, task.signal)) {
    for (const { path: absolute, data = '', noData, stat = {}, unreadable } of nodes) {
      if (isReserved(absolute)) continue;
      if (unreadable === true) throw new CallError('permission_denied', 'NOAUTH', `${absolute} cannot be read.`);
      const path = absolute === root ? '' : absolute.slice(root === '/' ? 0 : root.length);
      const { version = 0, dataLength = 0 } = stat;
      const isEmptyFile = data === '' && version !== 0;
      dataBytes += dataLength;
      if (isEphemeral(stat)) ephemerals.push(absolute);
      else
        records.set(path, {
          path,
          data: noData === true ? null : data,
          isEmptyFile,
          lifetime: lifetimeOf(stat),
          nextSequence: nextSequenceOf(stat),
          stat,
        });
    }
    checkLimits(root, records.size, dataBytes);
    task.report({ label: 'Reading znodes', done: records.size, total: 0 });
  }
  if (acls !== null) {
    await forEachParallel(task, 'Reading ACLs', [...records.values()], async (record) => {
      const acl = await acls.read(pathIn(root, record.path), record.stat, task.signal);
      if (acl === null) records.delete(record.path);
      else records.set(record.path, { ...record, acl });
    });
  }
  // A znode that was deleted during the read takes the records of its former descendants with it.
  for (const path of records.keys()) if (path !== '' && !records.has(parentRecordOf(path))) records.delete(path);
  if (!records.has(''))
    throw new Error(ephemerals.includes(root) ? `${root} is ephemeral, so it belongs to its session.` : `${root} does not exist.`);
  return { records: [...records.values()], ephemerals };
}

export function lifetimeOf({ kind = kinds.persistent, ttlMs = '0' }: Stat): Lifetime {
  const name = (Object.keys(kinds) as Lifetime['kind'][]).find((each) => kinds[each] === kind);
  if (name === undefined) throw new Error(`The znode kind ${kind} is not supported. Upgrade grove.`);
  return { kind: name, ttlMs: Number(ttlMs) };
}

/** Returns the number of children ever created. `cversion` counts both creates and deletes. */
export function nextSequenceOf({ cversion = 0, numChildren = 0 }: Stat): number {
  return (cversion + numChildren) >>> 1;
}

/** Returns true if the cluster has an access policy and the caller is not a superuser. The cluster never reveals what the policy hides. */
export async function isRestrictedByPolicy(signal: AbortSignal): Promise<boolean> {
  try {
    await callInOrder('Exists', { path: '/zookeeper/access' }, signal);
  } catch (error) {
    if (!(error instanceof CallError && (error.reason === 'NONODE' || error.reason === 'NOAUTH'))) throw error;
    if (error.reason === 'NONODE') return false;
  }
  const { identities = [] } = await callInOrder<{ readonly identities?: readonly Identity[]; readonly zxid?: string }>(
    'WhoAmI',
    {},
    signal,
  );
  return !identities.some(({ scheme }) => scheme === 'super');
}
