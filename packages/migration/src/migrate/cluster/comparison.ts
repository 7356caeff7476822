import type { ImportedZnode } from '@grove/wire';
import type { Terminal } from '../context';
import { eachZnode } from '../source/each-znode';
import type { Content } from '../source/selection';
import { missingFrom } from './reconcile';
import { differingFields, type ZnodeField } from './znode-fields';

const EXAMPLES_MAX = 100;
const DATA_FIELDS: readonly ZnodeField[] = ['data', 'version', 'mzxid', 'mtimeMs'];
const CHILD_FIELDS: readonly ZnodeField[] = ['pzxid', 'creations'];
const ACL_FIELDS: readonly ZnodeField[] = ['acl', 'aversion'];
const FIELD_NAMES: Partial<Record<ZnodeField, string>> = {
  creations: 'sequence counter',
  ctimeMs: 'ctime',
  mtimeMs: 'mtime',
  ttlMs: 'TTL',
};

export interface Comparison {
  /** The numbers of ZooKeeper's znodes and sessions. */
  readonly compared: { znodes: number; sessions: number };
  differences: number;
  /** The first differences. `subject` is a path or a session. */
  readonly examples: { readonly subject: string; readonly message: string }[];
  /** What Grove's own writes since the switch explain. The fields that those writes replaced cannot be verified. */
  readonly changedSince: { created: number; modified: number; deleted: number; sessionsEnded: number };
}

/** Compares ZooKeeper's state with the cluster's in every field. `finishedZxid` is the zxid of the switch, or 0 before the switch. */
export async function compare(
  source: Content & { readonly size: number },
  cluster: Content & { readonly finishedZxid: number; readonly lastSourceZxid?: number },
  terminal: Pick<Terminal, 'startProgress'>,
  signal: AbortSignal,
): Promise<Comparison> {
  const result: Comparison = {
    compared: { znodes: 0, sessions: source.sessions().length },
    differences: 0,
    examples: [],
    changedSince: { created: 0, modified: 0, deleted: 0, sessionsEnded: 0 },
  };
  const { compared, changedSince } = result;
  const switchZxid = cluster.finishedZxid || Infinity;
  const sourceEndZxid = (cluster.finishedZxid && cluster.lastSourceZxid) || Infinity;
  const differ = (subject: string, message: string): void => {
    if (result.differences++ < EXAMPLES_MAX) result.examples.push({ subject, message });
  };

  await eachZnode(source.znodes(), terminal.startProgress('verifying znodes:', { total: source.size }), signal, (znode) => {
    compared.znodes += 1;
    if (Math.max(znode.mzxid, znode.pzxid) > sourceEndZxid) {
      const change = znode.czxid > sourceEndZxid ? 'created it' : znode.mzxid > sourceEndZxid ? 'changed its data' : 'changed its children';
      differ(znode.path, `ZooKeeper has ${change} after the switch`);
      return undefined;
    }
    const present = cluster.znode(znode.path);
    if (present === null || present.czxid > switchZxid) {
      if (closestAncestor(cluster, znode.path).pzxid > switchZxid) changedSince.deleted += 1;
      else differ(znode.path, 'missing in Grove');
      return undefined;
    }
    const fields = differingFields(znode, present);
    if (fields.length === 0) return undefined;
    const explained = fieldsWrittenSince(switchZxid, znode, present);
    const unexplained = fields.filter((field) => !explained.includes(field));
    if (unexplained.length === 0) changedSince.modified += 1;
    else differ(znode.path, unexplained.map((field) => describe(field, znode, present)).join('; '));
    return undefined;
  });
  await eachZnode(cluster.znodes(), terminal.startProgress('looking for extra znodes:'), signal, ({ path, czxid }) => {
    if (czxid > switchZxid) changedSince.created += 1;
    else if (source.znode(path) === null) differ(path, 'missing in ZooKeeper');
    return undefined;
  });

  const sessionName = (id: bigint): string => `session 0x${BigInt.asUintN(64, id).toString(16)}`;
  const inSource = new Set(source.sessions().map(({ id }) => id));
  const inCluster = new Set(cluster.sessions().map(({ id }) => id));
  for (const { id } of missingFrom(cluster.sessions(), source.sessions())) {
    if (inCluster.has(id)) differ(sessionName(id), 'the timeout differs');
    else if (switchZxid === Infinity) differ(sessionName(id), 'missing in Grove');
    else changedSince.sessionsEnded += 1;
  }
  for (const id of inCluster) if (!inSource.has(id)) differ(sessionName(id), 'missing in ZooKeeper');
  return result;
}

/** An ACL change has no zxid, so a higher ACL version is the only sign of one. */
function fieldsWrittenSince(switchZxid: number, original: ImportedZnode, present: ImportedZnode): ZnodeField[] {
  return [
    ...(present.mzxid > switchZxid ? DATA_FIELDS : []),
    ...(present.pzxid > switchZxid ? CHILD_FIELDS : []),
    ...(switchZxid !== Infinity && present.aversion > original.aversion ? ACL_FIELDS : []),
  ];
}

function closestAncestor(cluster: Content, path: string): Pick<ImportedZnode, 'pzxid'> {
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
    const ancestor = cluster.znode(path.slice(0, end));
    if (ancestor !== null) return ancestor;
  }
  return cluster.znode('/') ?? { pzxid: 0 };
}

/** Never shows data or ACLs, which may be secret. */
function describe(field: ZnodeField, original: ImportedZnode, present: ImportedZnode): string {
  if (field === 'acl') return 'the ACL differs';
  const size = ({ data }: ImportedZnode): string => (data === null ? 'null' : `${data.length} bytes`);
  if (field === 'data') return `the data differs (${size(original)} in ZooKeeper, ${size(present)} in Grove)`;
  return `${FIELD_NAMES[field] ?? field} is ${original[field]} in ZooKeeper and ${present[field]} in Grove`;
}
