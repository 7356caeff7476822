import type { Acl, FreshnessOptions, MultiPartInput } from '@grove/typescript';
import type { AclEntry, ClientOperations, MultiPart } from '../protocol';
import type { coordinationHandlers } from './coordination';
import { bytes, type Handlers } from './messages';
import type { queueHandlers } from './queues';
import type { recipeHandlers } from './recipes';

type TreeOperation = Exclude<
  keyof ClientOperations,
  'close' | 'pipeline' | 'polledWatch' | keyof typeof queueHandlers | keyof typeof recipeHandlers | keyof typeof coordinationHandlers
>;

function freshness({ linearizable, minZxid }: ClientOperations['getData'][0], signal: AbortSignal): FreshnessOptions {
  return { signal, ...(linearizable === true && { consistency: 'linearizable' }), ...(minZxid !== undefined && { minZxid }) };
}

function aclOf(entries: readonly AclEntry[]): Acl[] {
  return entries.map(({ scheme, id, permissions }) => ({ rights: permissions, identity: { scheme, id } }));
}

function partOf({ op, ...fields }: MultiPart): MultiPartInput {
  return { type: op, ...fields, ...('data' in fields && { data: bytes(fields.data) }) } as MultiPartInput;
}

export const treeHandlers: Handlers<TreeOperation> = {
  getData: (read, { grove, signal }) => grove.client.getData(read.path, freshness(read, signal)),
  exists: async (read, { grove, signal }) => ({ stat: await grove.client.exists(read.path, freshness(read, signal)) }),
  getChildren: (read, { grove, signal }) => grove.client.getChildren(read.path, freshness(read, signal)),
  getSubtree: ({ pageSize = 0, ...read }, { grove, signal }) =>
    grove.client.getSubtree(read.path, { pageSize, ...freshness(read, signal) }),
  countDescendants: (read, { grove, signal }) => grove.client.getAllChildrenNumber(read.path, freshness(read, signal)),
  create: ({ path, data, kind, acl, ...options }, { grove, signal }) =>
    grove.client.create(path, bytes(data), {
      ...options,
      ephemeral: kind === 'ephemeral',
      container: kind === 'container',
      ...(acl !== undefined && { acl: aclOf(acl) }),
      signal,
    }),
  setData: ({ path, data, ...options }, { grove, signal }) => grove.client.setData(path, bytes(data), { ...options, signal }),
  put: ({ path, data, ...options }, { grove, signal }) => grove.client.put(path, bytes(data), { ...options, signal }),
  increment: async ({ path }, { grove, signal }) => {
    let value = 0;
    await grove.client.update(path, (current) => String((value = Number(current?.text ?? 0) + 1)), { signal });
    return { value };
  },
  delete: ({ path, ...options }, { grove, signal }) => grove.client.delete(path, { ...options, signal }),
  multi: async ({ parts }, { grove, signal }) => {
    const { results } = await grove.client.multi(parts.map(partOf), { signal });
    return { results: results.map(({ result }) => result ?? {}) };
  },
  sync: ({ path }, { grove, signal }) => grove.client.sync(path, { signal }),
  getEphemerals: ({ prefix }, { grove, signal }) => grove.client.getEphemerals(prefix, { signal }),
  getAcl: async ({ path }, { grove, signal }) => {
    const { acl, stat } = await grove.client.getAcl(path, { signal });
    return { acl: acl.map(({ rights, identity }) => ({ ...identity, permissions: rights })), stat };
  },
  setAcl: ({ path, acl, aversion = -1 }, { grove, signal }) => grove.client.setAcl(path, aclOf(acl), { version: aversion, signal }),
  whoAmI: async (_, { grove, signal }) => ({ identities: await grove.client.whoAmI({ signal }) }),
  setQuota: ({ path, ...limits }, { grove, signal }) => grove.client.setQuota(path, limits, { signal }),
  listQuotas: async ({ path }, { grove, signal }) => {
    const quotas = await grove.client.listQuotas(path, { signal });
    return { quotas: quotas.map(({ quota, ...use }) => ({ ...quota, ...use })) };
  },
  removeQuota: ({ path }, { grove, signal }) => grove.client.removeQuota(path, { signal }),
};
