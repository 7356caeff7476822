import { posix } from 'node:path';
import { ErrorCode, GroveError, serverInfo } from '@grove/client';
import type { GroveClient, MultiPart, ServerInfo } from '@grove/client';
import { explainFailedCall } from '../client/connection-error';
import { Interrupted, checkPath, withClient } from '../client/context';
import type { Context } from '../client/context';
import { walkBatches } from '../client/walk-batches';
import type { ListedZnode } from '../client/walk-batches';
import { planAtomicCopy } from '../copy/atomic-copy';
import { commit, copiedStat, isConflict } from '../copy/copy-plan';
import type { CopyJob } from '../copy/copy-plan';
import { destinationOnly } from '../copy/destination-only';
import { DrainedCounters } from '../copy/drained-counters';
import { checkDeletable, copyInBatches, deleteCopied } from '../copy/staged-copy';
import { CliError, formatError, hasCode, usageError } from '../errors/cli-error';
import { parseAcl } from '../input/acl-text';
import { relativePath } from '../mirror/side';
import { json } from '../output/format';
import { Progress } from '../output/progress';
import { isReserved } from '../zookeeper/address';

/** Implements `grove cp` and `mv`. */

/** The feature level from which a delete can be conditional on the mzxid. */
const MZXID_CHECK_LEVEL = 4;
/** Space in a message for everything except the operations of a multi. */
const MESSAGE_MARGIN_BYTES = 4_096;
/** An upper bound for the encoded result of one operation, excluding its path. The response must also fit in a message. */
const RESULT_BYTES = 100;
/** Maximum number of paths in the note about znodes that exist only in the destination. */
const NOTED_PATHS_MAX = 20;

const RESUME = 'To continue, run the command again with --force, which overwrites the destination with what is in the source';

export interface CopyOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly parents?: boolean;
  readonly acl?: string;
}

interface CopyRequest extends CopyOptions {
  readonly source: string;
  readonly destination: string;
  readonly isMove: boolean;
}

/** How far a copy has come, which determines the state that a failure leaves. */
type Stage = 'reading' | 'committing' | 'numbering' | 'copying' | 'deleting';

interface Outcome {
  readonly znodes: number;
  readonly skippedEphemerals: number;
  readonly atomic: boolean;
  /** After `mv --force`, the roots of the subtrees that exist only in the destination. Omitted if there are none. */
  readonly destinationOnly?: readonly string[];
}

/** The error of a move that ran to its end while the source changed. Its message already describes what is left. */
class SourceChanged extends CliError {}

export function copy(context: Context, source: string, destination: string, options: CopyOptions): Promise<void> {
  return run(context, { ...options, ...checkPaths(source, destination), isMove: false });
}

export function move(context: Context, source: string, destination: string, options: CopyOptions): Promise<void> {
  return run(context, { ...options, ...checkPaths(source, destination), recursive: true, isMove: true });
}

function checkPaths(source: string, given: string): Pick<CopyRequest, 'source' | 'destination'> {
  checkPath(source);
  if (source === '/') throw usageError('the root cannot be copied or moved; specify a subtree, or use `grove backup save`');
  const destination = checkPath(given.endsWith('/') ? given + posix.basename(source) : given);
  const reserved = [source, destination].find(isReserved);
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
  const state: { stage: Stage } = { stage: 'reading' };
  try {
    const outcome = await withClient(context, async (client) => {
      const job = await prepare(context, client, request, acl);
      const quotas = await client.listQuotas(source).catch(() => []);
      const result = await transfer(context, job, (stage) => (state.stage = stage));
      for (const { path } of quotas.filter((each) => relativePath(source, each.path) !== null)) {
        terminal.note(`grove: the quota of ${path} does not apply to the destination; set one with \`grove quota set\``);
      }
      return result;
    });
    if (outcome.skippedEphemerals > 0) terminal.note(`grove: ephemeral znodes are not copied; skipped ${outcome.skippedEphemerals}`);
    if (context.output === 'json') terminal.out(json({ source, destination, ...outcome }));
  } catch (error) {
    if (state.stage === 'reading' || error instanceof SourceChanged) throw error;
    const left = stateLeft(request, state.stage, error);
    if (error instanceof Interrupted) {
      terminal.note(`grove: interrupted. ${left}`);
      throw error;
    }
    throw new CliError(`${causeOf(await explainFailedCall(context, error))}. ${left}`);
  }
}

function causeOf(error: unknown): string {
  if (error instanceof GroveError && isConflict(error)) return `${error.message}: another client changed the source or the destination`;
  return formatError(error);
}

function stateLeft({ source, destination, isMove }: CopyRequest, stage: Exclude<Stage, 'reading'>, error: unknown): string {
  if (stage === 'numbering')
    return `The ${isMove ? 'move' : 'copy'} is complete, but parents without sequential children may reuse sequence numbers`;
  if (stage === 'copying') return `${source} is unchanged, and ${destination} may be incomplete. ${RESUME}`;
  if (stage === 'deleting')
    return `Part of ${source} may remain, and ${destination} may lack znodes that changed or that the access policy hides. ${RESUME}`;
  const isUnknown =
    error instanceof Interrupted || hasCode(error, ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS, ErrorCode.SESSIONEXPIRED);
  return isUnknown
    ? `The ${isMove ? 'move' : 'copy'} takes effect completely or not at all; check with \`grove tree ${destination}\` after this command's session has ended`
    : 'Nothing was changed';
}

async function prepare(context: Context, client: GroveClient, request: CopyRequest, acl: CopyJob['acl']): Promise<CopyJob> {
  const { source, destination, isMove } = request;
  const parent = posix.dirname(destination);
  const [from, to, hasParent, limits] = await Promise.all([
    client.exists(source),
    client.exists(destination),
    // Creating a child does not require permission to read its parent.
    client.exists(parent).then(
      (stat) => stat !== null,
      () => true,
    ),
    limitsOf(context, client),
  ]);
  if (from === null) throw new GroveError(ErrorCode.NONODE, source);
  if (from.numChildren > 0 && request.recursive !== true) throw new CliError(`${source} has children; use -r to copy the subtree`);
  if (to !== null && request.force !== true) {
    throw new CliError(
      `NODEEXISTS: ${destination} already exists; use --force to overwrite it, or ${destination}/ to create a child of it`,
    );
  }
  if (!hasParent && request.parents !== true) throw new CliError(`NONODE: ${parent} does not exist; use --parents to create it`);
  const createParent: MultiPart = {
    type: 'create',
    path: parent,
    data: new Uint8Array(0),
    kind: 'persistent',
    sequential: false,
    parents: true,
  };
  const bytesMax = limits.maxFrameBytes - MESSAGE_MARGIN_BYTES;
  return {
    client,
    source,
    destination,
    isMove,
    acl,
    overwrites: to !== null,
    parentParts: hasParent ? [] : [createParent],
    partsMax: Math.min(limits.maxMultiParts, Math.floor(bytesMax / (2 * RESULT_BYTES))),
    bytesMax,
    checksMzxid: limits.featureLevel >= MZXID_CHECK_LEVEL,
  };
}

/** Asks the connected replica for its limits, or the other endpoints if that replica has just failed. */
async function limitsOf({ endpoints, connection, timeoutMs }: Context, client: GroveClient): Promise<ServerInfo> {
  let failure: unknown;
  for (const endpoint of new Set([...(client.endpoint === null ? [] : [client.endpoint]), ...endpoints])) {
    try {
      return await serverInfo(endpoint, { ...connection, timeoutMs: Math.min(timeoutMs, 5_000) });
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

async function transfer({ terminal }: Context, job: CopyJob, enter: (stage: Stage) => void): Promise<Outcome> {
  const { total, skippedEphemerals, znodes } = await survey(job, new Progress(terminal, 'found'));
  const atomic = znodes === null ? null : await planAtomicCopy(job, znodes);
  const note = (line: string): void => terminal.note(`grove: ${line}`);
  if (atomic !== null) {
    const kept = await destinationOnly(job, new Set(atomic.planned.map(({ path }) => path)));
    enter('committing');
    await commit(job, atomic.parts);
    const outcome = { znodes: atomic.planned.length, skippedEphemerals, atomic: true, ...reportKept(kept, note) };
    enter('numbering');
    const drained = new DrainedCounters(job);
    drained.add(atomic.planned);
    await drained.raise(note);
    return outcome;
  }
  if (job.isMove) {
    await checkDeletable(job);
    note(`${job.source} is too large to move atomically; copying it first, then deleting it`);
  }
  enter('copying');
  const copied = new Progress(terminal, 'copied', { total });
  const record = await copyInBatches(job, copied, note);
  const kept = reportKept(await destinationOnly(job, record.kinds), note);
  if (job.isMove) {
    enter('deleting');
    await checkMoved(job, await deleteCopied(job, record, new Progress(terminal, 'deleted', { total })), note);
  }
  return { znodes: copied.done, skippedEphemerals, atomic: false, ...kept };
}

function reportKept(paths: readonly string[], note: (line: string) => void): Pick<Outcome, 'destinationOnly'> {
  if (paths.length === 0) return {};
  const more = paths.length > NOTED_PATHS_MAX ? ` and ${paths.length - NOTED_PATHS_MAX} more (--json lists all)` : '';
  note(
    `kept znodes that exist only in the destination: ${paths.slice(0, NOTED_PATHS_MAX).join(', ')}${more}. An earlier run may have moved them, or copied them before they were deleted from the source`,
  );
  return { destinationOnly: paths };
}

/** Throws unless the source is gone and the destination has no stale copies. */
async function checkMoved({ client, source }: CopyJob, stale: readonly string[], note: (line: string) => void): Promise<void> {
  for (const path of stale) note(`${path} is a stale copy: its original was deleted during the move`);
  const problems = stale.length === 0 ? [] : ['the destination has stale copies; delete those that you do not need with `grove rm -r`'];
  if ((await client.exists(source)) !== null)
    problems.push(`znodes that changed during the move were kept in the source; list them with \`grove tree ${source}\`. ${RESUME}`);
  if (problems.length > 0) throw new SourceChanged(problems.join('. Also, '));
}

interface Survey {
  readonly total: number;
  readonly skippedEphemerals: number;
  /** The znodes to copy, parents first, or null if they cannot fit in one multi. */
  readonly znodes: readonly ListedZnode[] | null;
}

/** Lists the source before the first write, and throws if a znode is unreadable or cannot be moved. */
async function survey(job: CopyJob, progress: Progress): Promise<Survey> {
  const root = await job.client.exists(job.source);
  if (root === null) throw new GroveError(ErrorCode.NONODE, job.source);
  const znodes: ListedZnode[] = [];
  let skippedEphemerals = 0;
  let bytes = 0;
  const fits = (): boolean => progress.done * (job.isMove ? 2 : 1) <= job.partsMax && bytes <= job.bytesMax;
  await walkBatches(job.client, [{ path: job.source, stat: root }], {
    enter: (batch) => {
      for (const znode of batch) {
        const stat = copiedStat(job, znode);
        if (stat === null) {
          skippedEphemerals += 1;
          continue;
        }
        progress.advance();
        bytes += stat.dataLength + znode.path.length;
        if (fits()) znodes.push(znode);
      }
    },
  });
  return { total: progress.done, skippedEphemerals, znodes: fits() ? znodes : null };
}
