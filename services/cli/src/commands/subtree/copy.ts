import { posix } from 'node:path';
import { ErrorCode, GroveError, type Acl, type GroveClient } from '@grove/typescript';
import {
  Planner,
  Transfer,
  copiedStat,
  missingAncestors,
  readSource,
  relativePath,
  walk,
  type Cluster,
  type Stage,
  type Step,
} from '@grove/subtree';
import { parentOf } from '@grove/wire';
import { explainFailedCall } from '../../client/connection-error';
import { isReservedIn } from '../../client/chroot';
import type { Context } from '../../client/context';
import { checkDenials, requireVisibleSubtree } from '../../client/policy-restriction';
import { withCluster } from '../../client/subtree-cluster';
import { CliError, formatError, hasCode, usageError } from '../../errors/cli-error';
import { parseAcl } from '../../input/acl-text';
import { checkPath } from '../../input/znode-path';
import { json } from '../../output/format';
import { Interrupted } from '../../output/interrupt';
import { pathList } from '../../output/path-lists';
import { Progress } from '../../output/progress';

/** Implements `grove cp` and `mv`. */

const RESUME = 'To continue, run the command again with --force, which overwrites the destination with what is in the source';

export interface CopyOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly parents?: boolean;
  readonly acl?: string;
  readonly ignoreDenials?: boolean;
  readonly skipHidden?: boolean;
  readonly ignoreQuotas?: boolean;
  readonly allowPartial?: boolean;
}

interface CopyRequest extends CopyOptions {
  readonly source: string;
  readonly destination: string;
  readonly isMove: boolean;
}

interface Outcome {
  readonly znodes: number;
  readonly skippedEphemerals: number;
  readonly atomic: boolean;
  /** After `mv --force`, the roots of the subtrees that exist only in the destination. Omitted if there are none. */
  readonly destinationOnly?: readonly string[];
}

export function copy(context: Context, source: string, destination: string, options: CopyOptions): Promise<void> {
  return run(context, { ...options, ...checkPaths(context, source, destination), isMove: false });
}

export function move(context: Context, source: string, destination: string, options: CopyOptions): Promise<void> {
  return run(context, { ...options, ...checkPaths(context, source, destination), recursive: true, isMove: true });
}

function checkPaths(context: Context, source: string, destinationArgument: string): Pick<CopyRequest, 'source' | 'destination'> {
  checkPath(source);
  if (source === '/') throw usageError('the root cannot be copied or moved; specify a subtree, or use `grove backup save`');
  const destination = checkPath(destinationArgument.endsWith('/') ? destinationArgument + posix.basename(source) : destinationArgument);
  const reserved = [source, destination].find((path) => isReservedIn(context, path));
  if (reserved !== undefined) throw usageError(`${reserved} is reserved by Grove; specify a path outside /zookeeper`);
  if (relativePath(source, destination) !== null)
    throw usageError(`${source} cannot be copied or moved into itself; specify a destination outside it`);
  if (relativePath(destination, source) !== null) {
    throw usageError(`${destination} contains ${source}; specify the full new path, or end the destination with / to keep the name`);
  }
  return { source, destination };
}

async function run(context: Context, request: CopyRequest): Promise<void> {
  const { terminal } = context;
  const { source, destination } = request;
  const acl = request.acl === undefined ? null : parseAcl(request.acl);
  const state: { transfer: Transfer | null } = { transfer: null };
  try {
    const outcome = await withCluster(context, (cluster, client) => transferSubtree(context, cluster, client, request, acl, state));
    if (outcome.skippedEphemerals > 0) terminal.note(`grove: ephemeral znodes are not copied; skipped ${outcome.skippedEphemerals}`);
    if (context.output === 'json') terminal.out(json({ source, destination, ...outcome }));
  } catch (error) {
    const stage = state.transfer?.stage ?? 'reading';
    if (stage === 'reading') throw error;
    const left = stateLeft(request, stage, error);
    if (error instanceof Interrupted) {
      terminal.note(`grove: interrupted. ${left}`);
      throw error;
    }
    throw new CliError(`${formatError(await explainFailedCall(context, error))}. ${left}`);
  }
}

function stateLeft({ source, destination, isMove }: CopyRequest, stage: Exclude<Stage, 'reading'>, error: unknown): string {
  const noun = isMove ? 'move' : 'copy';
  if (stage === 'numbering') return `The ${noun} is complete, but new sequential children may reuse earlier numbers`;
  if (stage === 'copying') return `${source} is unchanged, and ${destination} may be incomplete. ${RESUME}`;
  if (stage === 'deleting')
    return `Part of ${source} may remain, and ${destination} may lack znodes that changed or that the access policy hides. ${RESUME}`;
  const isUnknown =
    error instanceof Interrupted || hasCode(error, ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS, ErrorCode.SESSIONEXPIRED);
  return isUnknown
    ? `The ${noun} takes effect completely or not at all; check with \`grove tree ${destination}\` after this command's session has ended`
    : 'Nothing was changed';
}

/** `state.transfer` is set while a failure can leave the work incomplete. */
async function transferSubtree(
  context: Context,
  cluster: Cluster,
  client: GroveClient,
  request: CopyRequest,
  acl: readonly Acl[] | null,
  state: { transfer: Transfer | null },
): Promise<Outcome> {
  const { terminal } = context;
  const { source, destination, isMove } = request;
  const note = (line: string): void => terminal.note(`grove: ${line}`);
  const [from, to, ancestors] = await Promise.all([
    client.exists(source),
    client.exists(destination),
    missingAncestors(cluster, destination),
  ]);
  if (from === null) throw new GroveError(ErrorCode.NONODE, source);
  if (from.numChildren > 0 && request.recursive !== true) throw new CliError(`${source} has children; use -r to copy the subtree`);
  if (to !== null && request.force !== true) {
    throw new CliError(
      `NODEEXISTS: ${destination} already exists; use --force to overwrite it, or ${destination}/ to create a child of it`,
    );
  }
  if (ancestors.length > 0 && request.parents !== true) {
    throw new CliError(`NONODE: ${parentOf(destination)} does not exist; use --parents to create it`);
  }
  // The cluster refuses to delete the ancestors of a hidden path, so a move cannot skip it.
  if (request.recursive === true) await requireVisibleSubtree(context, client, source, isMove ? null : request.skipHidden);
  await checkDenials(client, request);
  const quotas = isMove && request.ignoreQuotas !== true ? await client.listQuotas(source).catch(noneIfDenied) : [];
  const quota = quotas.find(({ path }) => relativePath(source, path) !== null);
  if (quota !== undefined)
    throw new CliError(
      `the quota of ${quota.path} would not move with it; pass --ignore-quotas, and then run \`grove quota set\` on the new path`,
    );
  // The source is listed before the first write, so that a znode that cannot be copied leaves no partial copy.
  const options = { source, destination, isMove, withAcls: acl === null };
  const found = new Progress(terminal, 'found');
  for await (const znodes of walk(cluster, source, false))
    found.advance(znodes.filter((znode) => copiedStat(options, znode) !== null).length);

  const [copied, deleted] = [
    new Progress(terminal, 'copied', { total: found.done }),
    new Progress(terminal, 'deleted', { total: found.done }),
  ];
  const counts = { znodes: 0, skippedEphemerals: 0 };
  async function* steps(): AsyncGenerator<Step[]> {
    const planner = new Planner(cluster, 'data');
    yield await planner.plan(ancestors.map((path) => ({ path, data: undefined })));
    for await (const znodes of readSource(cluster, { ...options, onEphemeral: () => (counts.skippedEphemerals += 1) })) {
      const planned = await planner.plan(acl === null ? znodes : znodes.map((znode) => ({ ...znode, acl })));
      if (to === null && planned.some(({ existing }) => existing !== null)) throw new GroveError(ErrorCode.NODEEXISTS, destination);
      counts.znodes += planned.length;
      yield planned;
    }
  }
  let isStaged = false;
  const transfer = new Transfer(cluster, {
    moved: isMove ? source : null,
    onProgress: ({ stage, written, deleted: count }) => {
      if (isMove && stage === 'copying' && !isStaged) note(`${source} cannot be moved in one write; copying it first, then deleting it`);
      isStaged ||= stage === 'copying';
      if (stage === 'deleting') deleted.reach(count);
      else copied.reach(Math.max(0, written - ancestors.length));
    },
  });
  state.transfer = transfer;
  const { isAtomic, lowCounters, kept, stale } = await transfer.run(steps());
  state.transfer = null;

  const others = isMove && to !== null ? await destinationOnly(cluster, destination, transfer.originals) : [];
  if (others.length > 0) {
    note(
      `kept znodes that exist only in the destination (--json lists all): ${pathList(others)}. An earlier run may have moved them, or copied them before they were deleted from the source`,
    );
  }
  for (const path of stale) note(`${path} is a stale copy: its original was deleted during the move`);
  const problems = stale.length === 0 ? [] : ['the destination has stale copies; delete those that you do not need with `grove rm -r`'];
  if (kept.length > 0) {
    problems.push(
      `znodes that changed during the move, or whose copies did, were kept in the source; list them with \`grove tree ${source}\`. ${RESUME}`,
    );
  }
  if (lowCounters.length > 0 && request.allowPartial !== true) {
    problems.push(
      `the znodes were written, but new sequential children of ${pathList(lowCounters)} may reuse earlier numbers; raising their counters requires the admin permission, and --allow-partial accepts this result`,
    );
  }
  if (problems.length > 0) throw new CliError(problems.join('. Also, '));
  return { ...counts, atomic: isAtomic, ...(others.length > 0 && { destinationOnly: others }) };
}

/** Returns the roots of the subtrees in the destination that were not copied from the source, sorted. */
async function destinationOnly(cluster: Cluster, destination: string, copies: ReadonlyMap<string, unknown>): Promise<string[]> {
  const roots: string[] = [];
  for await (const znodes of walk(cluster, destination, false)) {
    for (const { path } of znodes) if (!copies.has(path) && copies.has(parentOf(path))) roots.push(path);
  }
  return roots.sort();
}

/** A caller who may not list the quotas can still move a subtree. Any other failure must not skip the check. */
function noneIfDenied(error: unknown): never[] {
  if (hasCode(error, ErrorCode.NOAUTH)) return [];
  throw error;
}
