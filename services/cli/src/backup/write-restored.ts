import { ErrorCode, GroveError, serverInfo } from '@grove/client';
import type { GroveClient, MultiPart, TlsOptions } from '@grove/client';
import { CliError } from '../errors/cli-error';
import { canAdvanceSequence, tryAdvanceSequence } from '../client/advance-sequence';
import { inParallel } from '../client/in-parallel';
import { SequenceCounters } from '../mirror/counters';
import { GroveSide } from '../mirror/grove-side';
import { sequenceCounterOf, temporaryChildren, relativePath } from '../mirror/side';
import { overwriteData } from '../client/overwrite-data';
import { retryThrottled } from '../client/retry-throttled';
import { isReserved } from '../zookeeper/address';
import { kindCheck, targetOf } from './restore-plan';
import type { Difference, RestoreRequest, RestorePlan } from './restore-plan';
import { counterOf } from './sequence-counter';

/**
 * Maximum number of operations in one multi request. A replica applies a multi in a single event loop iteration, so small batches keep
 * latency low for other clients.
 */
const PARTS_MAX = 500;
const BYTES_MAX = 256 * 1024;
/** Estimated size of the ACL and framing of one operation in a multi request, in addition to the operation's path and data. */
const PART_BYTES = 100;
const MULTIS_AT_A_TIME = 8;
const OVERWRITTEN_AT_A_TIME = 64;

interface Batch {
  readonly paths: readonly string[];
  readonly parts: readonly MultiPart[];
}

interface ServerLimits {
  readonly partsMax: number;
  readonly canAdvance: boolean;
}

export interface RestoreOptions {
  readonly connection: { readonly tls?: TlsOptions };
  /** Called with the number of znodes restored so far. */
  readonly onProgress: (done: number) => void;
  readonly note: (line: string) => void;
}

/** Executes a restore plan. If the restore is interrupted, the znodes written so far remain, and another run can resume the restore. */
export async function writeRestored(
  client: GroveClient,
  restoration: RestoreRequest,
  plan: RestorePlan,
  { connection, onProgress, note }: RestoreOptions,
): Promise<void> {
  let done = 0;
  const advance = (znodes: number): void => {
    done += znodes;
    onProgress(done);
  };
  const endpoint = client.endpoint;
  const limits = endpoint === null ? null : await serverInfo(endpoint, connection).catch(() => null);
  const server = { partsMax: limits?.maxMultiParts ?? PARTS_MAX, canAdvance: canAdvanceSequence(client) };
  // A session's requests are applied in order, so pipelined batches still create parents before children.
  const again: string[] = [];
  await inParallel(batchesOf(restoration, plan.missing, server), MULTIS_AT_A_TIME, async ({ paths, parts }) => {
    try {
      await retryThrottled(() => client.multi(parts), client);
      await advanceCreated(client, restoration, paths, server);
      advance(paths.length);
    } catch (error) {
      if (!isChangedMeanwhile(error)) throw error;
      again.push(...paths);
    }
  });
  const createdByOthers: Difference[] = [];
  for (const path of again) {
    if (!(await createOne(client, restoration, path, server))) createdByOthers.push({ path, data: true, acl: true });
    advance(1);
  }
  const overwritten = restoration.mode === 'force' ? [...plan.different, ...createdByOthers] : [];
  await inParallel(overwritten, OVERWRITTEN_AT_A_TIME, async (difference) => {
    await overwrite(client, restoration, difference);
    advance(1);
  });
  await raiseCounters(client, restoration, plan.parents, note);
  let refused = 0;
  await inParallel(plan.largeCounters, OVERWRITTEN_AT_A_TIME, async (path) => {
    if (!(await tryAdvanceSequence(client, targetOf(restoration, path), counterOf(restoration.state, path).count))) refused += 1;
  });
  if (refused > 0)
    note(`the sequence numbers of ${refused} znodes restart, because restoring their large counters requires the admin permission`);
}

/**
 * Returns true if a batch failed because another client created one of its znodes or deleted a parent. A parent can also be missing because
 * the earlier batch that should have created it failed for one of these reasons.
 */
function isChangedMeanwhile(error: unknown): boolean {
  return error instanceof GroveError && (error.code === ErrorCode.NODEEXISTS || error.code === ErrorCode.NONODE);
}

function* batchesOf(restoration: RestoreRequest, missing: Iterable<string>, server: ServerLimits): Generator<Batch> {
  const partsMax = Math.min(PARTS_MAX, server.partsMax);
  let paths: string[] = [];
  let parts: MultiPart[] = [];
  let bytes = 0;
  for (const path of missing) {
    const createOperation = createPart(restoration, path);
    const passing = counterRaisingParts(restoration, path, server);
    const createBytes = createOperation.path.length + createOperation.data.length + PART_BYTES;
    if (parts.length > 0 && (parts.length + passing.length >= partsMax || bytes + createBytes > BYTES_MAX)) {
      yield { paths, parts };
      paths = [];
      parts = [];
      bytes = 0;
    }
    paths.push(path);
    parts.push(createOperation, ...passing);
    bytes += createBytes;
  }
  if (parts.length > 0) yield { paths, parts };
}

function createPart(restoration: RestoreRequest, path: string): Extract<MultiPart, { readonly type: 'create' }> {
  const { state } = restoration;
  const stat = state.stat(path);
  if (stat === null || stat.kind === 'unknown') throw new CliError(`${path} has a znode kind that this version does not support`);
  const data = state.data(path);
  return {
    type: 'create',
    path: targetOf(restoration, path),
    data: data ?? new Uint8Array(0),
    ...(data === null && { noData: true }),
    kind: stat.kind,
    ...(stat.kind === 'ttl' && { ttlMs: stat.ttlMs }),
    acl: state.acl(path),
    sequential: false,
  };
}

/**
 * Returns the amount by which the sequence counter of a newly restored parent is raised right away. Each child that is restored later also
 * advances the counter, so the increase is normally reduced by the number of these children. The increase is not reduced for an ancestor of
 * the restored subtree. It is also not reduced for a parent of sequential children, because a child that a client creates there during the
 * restore must sort after all restored children. A container's counter is raised only at the end, because the cluster could delete the
 * container while it has no children.
 */
function initialIncrease({ state, path: root }: RestoreRequest, path: string): number {
  const { count, restored, hasSequentialChild } = counterOf(state, path);
  if (count === 0 || state.stat(path)?.kind === 'container') return 0;
  return hasSequentialChild || relativePath(root, path) === null ? count : count - restored;
}

/** Returns the number of temporary children that fit in the multi that creates their parent. */
function pairsMax({ partsMax }: ServerLimits): number {
  return Math.floor((partsMax - 1) / 2);
}

/** Raises the counters of newly created znodes whose increase did not fit in their multi. */
async function advanceCreated(
  client: GroveClient,
  restoration: RestoreRequest,
  paths: readonly string[],
  server: ServerLimits,
): Promise<void> {
  if (!server.canAdvance) return;
  const large = paths.filter((path) => initialIncrease(restoration, path) > pairsMax(server));
  await Promise.all(large.map((path) => tryAdvanceSequence(client, targetOf(restoration, path), initialIncrease(restoration, path))));
}

/**
 * Returns pairs of create and delete operations that raise the sequence counter of a newly restored parent. The operations run in the same
 * multi that creates the parent, so that no client gets a reused sequence number. AdvanceSequence cannot be part of a multi, so it is used
 * only for an increase that does not fit. If the cluster lacks that operation, the rest of the increase is applied at the end.
 */
function counterRaisingParts(restoration: RestoreRequest, path: string, server: ServerLimits): MultiPart[] {
  const increase = initialIncrease(restoration, path);
  const most = pairsMax(server);
  if (increase <= 0 || counterOf(restoration.state, path).isSkipped || (increase > most && server.canAdvance)) return [];
  const by = Math.min(increase, most);
  return temporaryChildren(targetOf(restoration, path), by).flatMap((child): MultiPart[] => [
    { type: 'create', path: child, data: new Uint8Array(0), kind: 'persistent', sequential: false },
    { type: 'delete', path: child, version: null },
  ]);
}

/** Restores a single znode. Returns false if another client has already created the znode. */
async function createOne(client: GroveClient, restoration: RestoreRequest, path: string, server: ServerLimits): Promise<boolean> {
  try {
    await retryThrottled(() => client.multi([createPart(restoration, path), ...counterRaisingParts(restoration, path, server)]), client);
    await advanceCreated(client, restoration, [path], server);
    return true;
  } catch (error) {
    if (error instanceof GroveError && error.code === ErrorCode.NODEEXISTS) return false;
    if (!isChangedMeanwhile(error)) throw error;
    throw new CliError(
      `the parent of ${targetOf(restoration, path)} was deleted during the restore; run the command again with --missing-only`,
    );
  }
}

async function overwrite(client: GroveClient, restoration: RestoreRequest, { path, data, acl }: Difference): Promise<void> {
  const { state } = restoration;
  const target = targetOf(restoration, path);
  if (data) await overwriteData(client, target, state.data(path), kindCheck(restoration, path));
  // Set the ACL after the data, because the restored ACL may deny the caller permission to write the data.
  if (acl) await retryThrottled(() => client.setAcl(target, state.acl(path)), client);
}

/**
 * Raises the sequence counters that were not fully restored when their znodes were created. This covers parents that already existed, and
 * parents whose increase did not fit in one multi.
 */
async function raiseCounters(
  client: GroveClient,
  restoration: RestoreRequest,
  parents: readonly string[],
  note: (line: string) => void,
): Promise<void> {
  const { state, path: root, target } = restoration;
  const counters = new SequenceCounters({
    source: {
      count: (path) => {
        const stat = state.stat(root === '/' ? path || '/' : root + path);
        return Promise.resolve(stat === null ? null : sequenceCounterOf(stat));
      },
      isReserved: () => false,
    },
    target: new GroveSide(client, target),
    note,
  });
  for (const path of parents) {
    const relative = relativePath(root, path);
    if (relative !== null && !isReserved(path)) counters.add(relative === '/' ? '' : relative);
  }
  await counters.raise();
}
