/** Compares a scanned directory with the cluster. The dry run prints the resulting plan, and the import applies it. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import {
  Planner,
  countersOfNames,
  missingAncestors,
  planStep,
  planningBatches,
  requireNoProblem,
  type Cluster,
  type Step,
  type Znode,
} from '@grove/subtree';
import type { Acl, Stat } from '@grove/wire';
import { CliError } from '../../errors/cli-error';
import { hashOf, type Scan, type ScannedEntry } from '../../files/scan-directory';
import { ImportAcls } from './import-acls';
import { valuesOf, type Surplus } from './surplus-znodes';

/** A plan keeps this much data in memory, or one message if that is more. Further files are read again when they are needed. */
const RETAINED_BYTES = 64 * 1024 * 1024;
const DIGEST_PART_LENGTH = 16;

/** A step that writes. Its writes are conditional on the state that was compared. */
export interface Write {
  readonly step: Step;
  readonly bytes: number;
  /** Set if the step's data was dropped to save memory. */
  readonly file?: { readonly source: string; readonly hash: string };
}

export interface ImportPlan {
  /** Parents precede their children in both lists. */
  readonly writes: readonly Write[];
  readonly deletions: readonly Surplus[];
  /** The number of deleted znodes whose data a new znode gets. */
  readonly renamed: number;
  /** `SOURCE-TARGET`: a hash of the files and the destination, and a hash of the changes with the state of the znodes that they affect. */
  readonly digest: string;
}

export interface PlanRequest {
  readonly root: string;
  /** By znode path. The data file of a directory replaces the directory's entry, at the same position. */
  readonly entries: ReadonlyMap<string, ScannedEntry>;
  /** The ACLs that an export has recorded, by znode path. */
  readonly acls: ReadonlyMap<string, readonly Acl[]>;
  readonly missing: Scan['missing'];
  /** Null without --delete. Otherwise, a directory without a data file also loses the data of its znode. */
  readonly deletions: readonly Surplus[] | null;
  /** Identifies the cluster and the chroot. */
  readonly destination: string;
}

export async function planImport(
  cluster: Cluster,
  { root, entries, acls, missing, deletions, destination }: PlanRequest,
): Promise<ImportPlan> {
  const planner = new Planner(cluster, 'data');
  const counters = countersOfNames(entries.keys());
  const ancestors = await planner.plan((await missingAncestors(cluster, root)).map((path) => ({ path, data: undefined })));
  const writes: Write[] = ancestors.filter(isChange).map((step) => ({ step, bytes: 0 }));
  const sourceHash = createHash('sha256').update(JSON.stringify([destination, root, deletions !== null]));
  const importAcls = new ImportAcls(cluster, acls, missing, entries.keys());
  const deletedValues = await valuesOf(cluster, deletions ?? [], new Set([...entries.values()].map(({ byteLength }) => byteLength)));
  let renamed = 0;
  let spareBytes = Math.max(RETAINED_BYTES, cluster.limits.maxFrameBytes);
  for (const batch of planningBatches(entries, ([, { byteLength }]) => byteLength)) {
    const znodes = await cluster.map(batch, ([path, entry]) => znodeOf(path, entry, counters.get(path) ?? 0));
    for (const planned of await planner.plan(znodes.map((znode) => importAcls.withRecordedAcl(znode)))) {
      const isNewFile = planned.action === 'create' && deletedValues.size > 0;
      const original = isNewFile && planned.znode.data ? deletedValues.get(hashOf(planned.znode.data))?.pop() : undefined;
      if (original !== undefined) renamed += 1;
      const step = await importAcls.settle(planned, original);
      requireNoProblem([step]);
      const { path, znode, existing } = step;
      const { data } = znode;
      sourceHash.update(JSON.stringify([path, data?.length, acls.get(path)])).update(data ?? '');
      if (deletions !== null && data === undefined && existing !== null && existing.stat.dataLength > 0) {
        writes.push({ step: planStep({ ...znode, data: new Uint8Array(0) }, { ...existing, dataDiffers: true }, 'data'), bytes: 0 });
      } else if (step.action !== 'unchanged') {
        const bytes = data?.length ?? 0;
        spareBytes -= bytes;
        const file = data && spareBytes < 0 ? { source: entries.get(path)?.source ?? '', hash: hashOf(data) } : null;
        writes.push(file === null ? { step, bytes } : { step: { ...step, znode: { ...znode, data: undefined } }, bytes, file });
      }
    }
  }
  const stateOf = (stat?: Stat): unknown => stat && [stat.czxid, stat.mzxid, stat.aversion];
  const changes = [
    writes.filter(({ step }) => isChange(step)).map(({ step }) => [step.path, stateOf(step.existing?.stat)]),
    (deletions ?? []).map(({ path, stat }) => JSON.stringify([path, stateOf(stat)])).sort(),
  ];
  const parts = [sourceHash.digest('hex'), hashOf(JSON.stringify(changes))];
  return { writes, deletions: deletions ?? [], renamed, digest: parts.map((part) => part.slice(0, DIGEST_PART_LENGTH)).join('-') };
}

/** Returns false for a step that at most raises a sequence counter. */
export function isChange({ action }: Step): boolean {
  return action === 'create' || action === 'overwrite';
}

/** Returns the paths of the znodes that a plan creates, updates or deletes. */
export function changedPaths({ writes, deletions }: ImportPlan): string[] {
  return [...writes.map(({ step }) => step).filter(isChange), ...deletions].map(({ path }) => path);
}

/** Throws unless the plan is the one that `expected` identifies, or the same files have already been imported. */
export function requireExpected(plan: ImportPlan, expected: string): void {
  const hasSameSource = plan.digest.slice(0, DIGEST_PART_LENGTH) === expected.slice(0, DIGEST_PART_LENGTH);
  if (plan.digest === expected || (hasSameSource && changedPaths(plan).length === 0)) return;
  const cause = hasSameSource ? 'znodes have changed since the dry run' : 'the files, the destination or --delete differ from the dry run';
  throw new CliError(`${cause}, so nothing was changed; review the new plan with --dry-run`);
}

/** Yields the steps of the writes with their data, in batches of bounded size. */
export async function* loadSteps(cluster: Cluster, writes: readonly Write[]): AsyncGenerator<Step[]> {
  for (const batch of planningBatches(writes, ({ bytes }) => bytes)) {
    yield await cluster.map(batch, async ({ step, file }) => {
      if (file === undefined) return step;
      const data = await readFile(file.source);
      if (hashOf(data) !== file.hash) throw new CliError(`${file.source} has changed during the import; run the command again`);
      return { ...step, znode: { ...step.znode, data } };
    });
  }
}

async function znodeOf(path: string, { source, isDirectory, isDirectoryData }: ScannedEntry, counter: number): Promise<Znode> {
  const data = isDirectory ? undefined : await readFile(source);
  return { path, data, counter, isEmptyFile: data?.length === 0, ...(!isDirectory && isDirectoryData !== true && { children: 0 }) };
}
