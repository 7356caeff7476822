import {
  Planner,
  Transfer,
  checkDeletable,
  missingAncestors,
  planAll,
  readSource,
  requireNoProblem,
  type Cluster,
  type Source,
  type Step,
  type Znode,
} from '@grove/subtree';
import { isWithin } from '@grove/wire/client/znode-path';
import { callInOrder } from '../in-order';
import { MAY_BE_INCOMPLETE, checkDenials, mayHideZnodes } from '../policy-restriction';
import { omissionsIn, type Notice } from './notice';
import type { Task } from './task';
import { checkLimits, dataBytesOf } from './znode-record';

/** Everything that a copy, move or import will do. Making a preview changes nothing. */
export interface Preview {
  readonly destination: string;
  /** The steps that create the missing ancestors of the destination. */
  readonly ancestors: readonly Step[];
  readonly steps: readonly Step[];
  /** The subtree to delete, for a move. */
  readonly moved: string | null;
  readonly isAtomic: boolean;
  /** True if the destination exists and has data or children. */
  readonly isOccupied: boolean;
  /** True if the user must agree to write into an existing destination. */
  readonly needsConsent: boolean;
  readonly notices: readonly Notice[];
}

export interface CopyRequest {
  readonly source: string;
  readonly destination: string;
  readonly isMove: boolean;
  readonly keepsAcls: boolean;
}

export const openAclNotice: Notice = { text: 'New znodes get the default ACL, which gives everyone all permissions.', isWarning: true };

export async function previewCopy({ keepsAcls, ...request }: CopyRequest, cluster: Cluster, task: Task): Promise<Preview> {
  const { source, destination, isMove } = request;
  if (isMove) await checkDeletable(cluster, source);
  await checkDenials(source, destination, isMove, task.signal);
  const { znodes, omissions } = await readSubtree(cluster, { ...request, withAcls: keepsAcls }, task);
  const notices = [
    ...(isMove ? [] : omissions),
    { text: 'The quotas of these znodes do not apply to the destination', paths: await quotaPathsIn(source, task) },
    ...(keepsAcls ? [] : [openAclNotice]),
  ];
  return { ...(await previewWrites(cluster, znodes, destination, isMove ? source : null, task)), notices };
}

/** Compares znodes with the destination. Throws if one of them cannot be written safely. */
export async function previewWrites(
  cluster: Cluster,
  znodes: readonly Znode[],
  destination: string,
  moved: string | null,
  task: Task,
): Promise<Preview> {
  await cluster.read({ type: 'sync', path: '/' });
  const planner = new Planner(cluster, 'data');
  const ancestors = await planner.plan((await missingAncestors(cluster, destination)).map((path) => ({ path, data: undefined })));
  const steps: Step[] = [];
  for await (const batch of planAll(planner, znodes)) {
    requireNoProblem(batch);
    task.report({ label: 'Comparing with the destination', done: steps.push(...batch), total: znodes.length });
  }
  const root = steps[0]?.existing?.stat;
  const isAtomic = new Transfer(cluster, { moved }).isAtomic([...ancestors, ...steps]);
  const isOccupied = root !== undefined && root.dataLength + root.numChildren > 0;
  return { destination, ancestors, steps, moved, isAtomic, isOccupied, needsConsent: root !== undefined, notices: [] };
}

/** Returns true if `preview` overwrites and deletes only what the user saw in `confirmed`, in the state that the user saw. */
export function isCoveredBy(preview: Preview, confirmed: Preview): boolean {
  const effectsOf = ({ steps, moved, isOccupied }: Preview): string[] =>
    steps.flatMap(({ path, action, existing, znode: { origin } }, index) => [
      ...(index === 0 && existing !== null ? ['exists', ...(isOccupied ? ['occupied'] : [])] : []),
      ...(action === 'overwrite' ? [`overwrite ${existing?.stat.mzxid ?? 0} ${path}`] : []),
      ...(moved !== null && origin !== undefined ? [`delete ${origin.stat.mzxid} ${origin.stat.aversion} ${origin.path}`] : []),
    ]);
  const seen = new Set(effectsOf(confirmed));
  return (
    omissionsIn(preview.notices).length <= omissionsIn(confirmed.notices).length &&
    (preview.moved === null || preview.steps.length === confirmed.steps.length) &&
    effectsOf(preview).every((effect) => seen.has(effect))
  );
}

/** Reads a subtree into memory. `omissions` describes what a copy or an export of it lacks. */
export async function readSubtree(cluster: Cluster, source: Source, task: Task): Promise<{ znodes: Znode[]; omissions: Notice[] }> {
  const znodes: Znode[] = [];
  const ephemerals: string[] = [];
  let dataBytes = 0;
  for await (const batch of readSource(cluster, { ...source, onEphemeral: (path) => ephemerals.push(path) })) {
    znodes.push(...batch);
    checkLimits(source.source, znodes.length, (dataBytes += dataBytesOf(batch)));
    task.report({ label: 'Reading znodes', done: znodes.length, total: 0 });
  }
  const hidden = { text: MAY_BE_INCOMPLETE, isOmission: true };
  const isRestricted = await mayHideZnodes([source.source], task.signal);
  return { znodes, omissions: [{ text: 'Ephemeral znodes are skipped', paths: ephemerals }, ...(isRestricted ? [hidden] : [])] };
}

async function quotaPathsIn(root: string, { signal }: Task): Promise<readonly string[]> {
  // Listing quotas needs a permission that copying does not.
  const { quotas } = await callInOrder('ListQuotas', { path: root }, signal).catch(() => ({ quotas: [] }));
  return quotas.map(({ path }) => path).filter((path) => isWithin(path, root));
}
