import { isDeepStrictEqual } from 'node:util';
import {
  ErrorCode,
  type Acl,
  type GroveClient,
  type HistoricalZnode,
  type HistoryMoment,
  type RestoreResult,
  type RestoreStep,
} from '@grove/typescript';
import {
  Planner,
  absolutePath,
  copyOf,
  inParallel,
  missingAncestors,
  planAll,
  planningBatches,
  relativePath,
  stepsOf,
  writeRestored,
  type Step,
  type Znode,
} from '@grove/subtree';
import { isMasked } from '@grove/wire';
import { isReservedIn } from '../../client/chroot';
import type { Context } from '../../client/context';
import { createChroot } from '../../client/missing-chroot';
import { clusterOf, rethrowForUser } from '../../client/subtree-cluster';
import { CliError, hasCode } from '../../errors/cli-error';

const READS_AT_A_TIME = 128;

/** What a restore will do, and the function that does it. */
export interface RestorePlan {
  readonly preview: RestoreResult;
  readonly run: (onProgress: (steps: readonly RestoreStep[]) => void) => Promise<RestoreResult>;
}

export interface Elsewhere {
  readonly to: string;
  readonly acl: readonly Acl[] | null;
  readonly overwrite: boolean;
  readonly recursive: boolean;
}

/** Plans `grove restore --to`. The client writes the copy, so it cannot reproduce password hashes, which the history never returns. */
export async function planElsewhere(
  context: Context,
  client: GroveClient,
  root: string,
  at: HistoryMoment,
  options: Elsewhere,
): Promise<RestorePlan> {
  const { history } = client;
  const past = options.recursive
    ? await history.subtree(root, at)
    : await history.getData(root, at).then((node) => ({ nodes: [node], at: node.at }));
  const masked = options.acl === null ? past.nodes.find(({ acl }) => acl.some(isMasked)) : undefined;
  if (masked !== undefined) {
    throw new CliError(
      `${masked.path} had a digest ACL, and the history never returns password hashes; specify the ACL of the copy with --acl`,
    );
  }
  const changed = options.acl === null ? await findChangedAcl(context, client, root, past) : undefined;
  if (changed !== undefined) {
    throw new CliError(
      `the ACL of ${changed} has changed since that moment, so a copy could reveal its data; specify the ACL of the copy with --acl`,
    );
  }
  const cluster = await clusterOf(context, client);
  const { zxid } = await client.sync();
  const range = { first: past.at, last: { zxid, timeMs: Date.now() } };
  const reports: RestoreStep[] = [];
  const steps: Step[] = [];
  try {
    const znodes: Znode[] = (await missingAncestors(cluster, options.to)).map((path) => ({ path, data: undefined }));
    for (const { path: source, stat, data, noData, acl } of past.nodes.filter(({ path }) => !isReservedIn(context, path))) {
      const path = absolutePath(options.to, relativePath(root, source) ?? '');
      if (stat === null) reports.push({ path, action: 'failed', reason: `the caller has no READ permission for ${source}` });
      else if (stat.kind === 'ephemeral') reports.push({ path, action: 'skipEphemeral', reason: '' });
      else znodes.push(copyOf(path, stat, noData ? null : data, options.acl ?? acl));
    }
    for await (const batch of planAll(new Planner(cluster, options.overwrite ? 'dataAndAcl' : 'nothing'), znodes)) steps.push(...batch);
  } catch (error) {
    rethrowForUser(error);
  }
  const resultOf = (done: readonly RestoreStep[]): RestoreResult => {
    const all = [...done, ...reports];
    const counts = { create: 0, overwrite: 0, delete: 0, keepChanged: 0, keepNewer: 0, skipEphemeral: 0, conflict: 0, failed: 0 };
    for (const { action } of all) counts[action] += 1;
    return { steps: all, counts, range };
  };
  const write = async (onProgress: Parameters<RestorePlan['run']>[0]): Promise<RestoreResult> => {
    await createChroot(client);
    const done: RestoreStep[] = [];
    // The user has not confirmed overwriting a znode that was created after the preview.
    for await (const results of writeRestored(
      cluster,
      planningBatches(steps, () => 0),
      'nothing',
    )) {
      done.push(...stepsOf(results));
      onProgress(stepsOf(results));
    }
    return resultOf(done);
  };
  return { preview: resultOf(stepsOf(steps)), run: (onProgress) => write(onProgress).catch(rethrowForUser) };
}

/** Returns the path of a copied znode whose present ACL, or last ACL before its deletion, differs from its past one. */
async function findChangedAcl(
  context: Context,
  client: GroveClient,
  root: string,
  past: { readonly nodes: readonly HistoricalZnode[]; readonly at: { readonly zxid: number } },
): Promise<string | undefined> {
  const copied = past.nodes.filter(({ path, stat }) => stat !== null && stat.kind !== 'ephemeral' && !isReservedIn(context, path));
  const deleted = new Map<string, HistoricalZnode>();
  const changed: string[] = [];
  await client.sync();
  await inParallel(copied, READS_AT_A_TIME, async (node) => {
    const now = await client.getAcl(node.path).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
    });
    if (now?.stat.czxid !== node.stat?.czxid) deleted.set(node.path, node);
    if (now !== undefined && !isDeepStrictEqual(now.acl, node.acl)) changed.push(node.path);
  });
  if (changed.length > 0 || deleted.size === 0) return changed.sort()[0];
  const changes = client.history.changes(root, { recursive: past.nodes.length > 1, since: past.at.zxid, withData: false });
  for await (const { type, path, before } of changes) {
    const node = deleted.get(path);
    if (type !== 'deleted' || node === undefined || before?.stat?.czxid !== node.stat?.czxid) continue;
    if (!isDeepStrictEqual(before?.acl, node.acl)) return path;
    deleted.delete(path);
    if (deleted.size === 0) break;
  }
  return undefined;
}
