import type { GroveClient, QuotaUse } from '@grove/typescript';

/** All client-visible state of a cluster, in a JSON-serializable form. */
export interface Listing {
  readonly znodes: Readonly<Record<string, ListedZnode>>;
  readonly quotas: readonly QuotaUse[];
}

export interface ListedZnode {
  /** The znode's data, base64-encoded. */
  readonly data: string;
  readonly noData?: true;
  readonly stat: Readonly<Record<string, unknown>>;
  readonly acl: readonly string[];
}

/** The Stat fields of the first release. Later releases may add more. */
const STAT_FIELDS = [
  'czxid',
  'mzxid',
  'pzxid',
  'ctimeMs',
  'mtimeMs',
  'version',
  'cversion',
  'aversion',
  'dataLength',
  'numChildren',
  'kind',
  'ownerSessionId',
  'ttlMs',
] as const;

/**
 * Lists the cluster's state. `client` must be authenticated as the superuser; otherwise the listing omits the znodes that it cannot read.
 */
export async function listAll(client: GroveClient): Promise<Listing> {
  /** Returns a subtree in depth-first order. Siblings are read concurrently, so that their requests share messages. */
  const visit = async (path: string): Promise<(readonly [string, ListedZnode])[]> => {
    const [{ data, noData, stat }, { acl }] = await Promise.all([client.getData(path), client.getAcl(path)]);
    const { children } = stat.numChildren > 0 ? await client.getChildren(path) : { children: [] };
    const fields = stat as unknown as Readonly<Record<string, unknown>>;
    const znode: ListedZnode = {
      data: Buffer.from(data).toString('base64'),
      ...(noData && { noData }),
      stat: Object.fromEntries(STAT_FIELDS.map((field) => [field, fields[field]])),
      acl: acl.map(({ rights, identity }) => `${identity.scheme}:${identity.id}:${rights}`),
    };
    const subtrees = await Promise.all(children.toSorted().map((name) => visit(path === '/' ? `/${name}` : `${path}/${name}`)));
    return [[path, znode], ...subtrees.flat()];
  };
  const znodes = Object.fromEntries(await visit('/'));
  const quotas = (await client.listQuotas('/')).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  return { znodes, quotas: quotas.map((quota) => ({ ...quota })) };
}

/** Returns the znodes that a recovery preserves: all except ephemeral and system znodes. */
export function persistentContents({ znodes }: Listing): unknown {
  return Object.entries(znodes)
    .filter(([path, { stat }]) => stat['kind'] !== 'ephemeral' && !path.startsWith('/zookeeper'))
    .map(([path, { data, noData, acl, stat }]) => [path, data, noData, acl, stat['version'], stat['mzxid'], stat['kind']]);
}
