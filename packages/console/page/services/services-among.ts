import { parseLockNode } from '@grove/recipes/lock-rules';
import type { Json } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { nameOf } from '../tree/paths';
import { isEphemeral } from '../tree/znode';
import { registrationOf, type Registration } from './registration';

export interface Instance extends Registration {
  readonly path: string;
  /** Null if the caller may not read the znode. */
  readonly stat: Json.Stat | null;
}

export interface Service {
  readonly path: string;
  /** Oldest registration first. */
  readonly instances: readonly Instance[];
}

const byName = new Intl.Collator('en', { numeric: true });

/** Matches a queue's own znodes, and captures the path of the queue. */
const IN_QUEUE = /^(.+)\/(?:entries|delayed|taken|attempts|line|dead)(?:\/[^/]+)?$/s;
/** Matches an item or a waiting worker. A name such as `line` proves nothing by itself, because a service can have it too. */
const QUEUE_MEMBER = /\/(?:entry-\d{3}-[^/]+|_c_[^/]+-worker)$/;

/** Returns the paths of the work queues that the znodes belong to, including drained queues, and the remaining znodes. */
export function separateQueues(nodes: readonly Json.SubtreeNode[]): { queues: string[]; others: Json.SubtreeNode[] } {
  const paths = new Set(nodes.map(({ path }) => path));
  const queueOf = (path: string): string => IN_QUEUE.exec(path)?.[1] ?? '';
  const isEvidence = (path: string): boolean =>
    QUEUE_MEMBER.test(path) || (/\/(?:taken|line)$/.test(path) && paths.has(`${parentOf(path)}/entries`));
  const queues = new Set([...paths].filter((path) => queueOf(path) !== '' && isEvidence(path)).map(queueOf));
  return { queues: [...queues].sort(byName.compare), others: nodes.filter(({ path }) => !queues.has(queueOf(path))) };
}

/**
 * Finds the services in the subtree of `root`. A service is the parent of an instance. An instance is an ephemeral znode other than a lock
 * node, or a persistent znode in Curator's format. A child of the root that has neither data nor children is a service without instances.
 */
export function servicesAmong(root: string, nodes: readonly Json.SubtreeNode[]): readonly Service[] {
  const services = new Map<string, Instance[]>();
  for (const node of nodes) {
    const { path, stat } = node;
    if (path === root) continue;
    const instance = instanceOf(node);
    if (instance !== null) {
      const instances = services.get(parentOf(path)) ?? [];
      instances.push(instance);
      services.set(parentOf(path), instances);
    } else if (root !== '/' && parentOf(path) === root && stat !== undefined && isEmptyParent(stat) && !services.has(path)) {
      services.set(path, []);
    }
  }
  const czxidOf = ({ stat }: Instance): number => Number(stat?.czxid ?? Number.MAX_SAFE_INTEGER);
  return [...services]
    .map(([path, instances]) => ({ path, instances: instances.sort((one, other) => czxidOf(one) - czxidOf(other)) }))
    .sort((one, other) => byName.compare(one.path, other.path));
}

function isEmptyParent(stat: Json.Stat): boolean {
  return !isEphemeral(stat) && stat.numChildren === 0 && stat.dataLength === 0;
}

function instanceOf({ path, data, stat }: Json.SubtreeNode): Instance | null {
  const kind = parseLockNode(nameOf(path))?.kind;
  if (kind !== undefined && kind !== 'instance') return null;
  if (stat === undefined) return kind === 'instance' ? { path, stat: null, address: '', metadata: [], isCurator: false } : null;
  const registration = registrationOf(data, stat.dataLength);
  return kind === 'instance' || isEphemeral(stat) || registration.isCurator ? { path, stat, ...registration } : null;
}

/** Keeps the services whose path contains `search`, and the instances of other services that contain it. Ignores case. */
export function filterServices(services: readonly Service[], search: string): readonly Service[] {
  const query = search.trim().toLowerCase();
  const has = (text: string): boolean => text.toLowerCase().includes(query);
  return services.flatMap((service) => {
    if (has(service.path)) return service;
    const instances = service.instances.filter(
      ({ path, address, metadata, stat }) =>
        has(address) || has(nameOf(path)) || stat?.ownerSessionId === query || metadata.some((field) => has(field.join(': '))),
    );
    return instances.length === 0 ? [] : { path: service.path, instances };
  });
}
