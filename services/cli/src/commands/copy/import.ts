import { stat } from 'node:fs/promises';
import { absolutePath, type Cluster } from '@grove/subtree';
import type { Acl } from '@grove/wire';
import { fullPath, isReservedIn } from '../../client/chroot';
import type { Context } from '../../client/context';
import { requireVisibleSubtree } from '../../client/policy-restriction';
import { withCluster } from '../../client/subtree-cluster';
import { CliError, usageError } from '../../errors/cli-error';
import { scanDirectory, type Scan, type ScannedEntry } from '../../files/scan-directory';
import { checkPath } from '../../input/znode-path';
import { json } from '../../output/format';
import { pathList } from '../../output/path-lists';
import { plural } from '../../output/plural';
import { applyPlan, rehearsePlan, type Applied } from './apply-plan';
import { refuseBulkDeletion } from './bulk-deletion';
import { planImport, requireExpected, type ImportPlan } from './import-plan';
import { printPlan } from './print-plan';
import { surplusZnodes } from './surplus-znodes';

export interface DirectoryImportOptions {
  readonly force?: boolean;
  readonly delete?: boolean;
  readonly dryRun?: boolean;
  readonly diff?: boolean;
  readonly expect?: string;
  readonly includeVcs?: boolean;
  readonly allowBulkDelete?: boolean;
  readonly allowEmpty?: boolean;
  readonly allowPartial?: boolean;
  readonly skipHidden?: boolean;
}

/** The scanned directory, with absolute znode paths. */
interface Source {
  readonly entries: ReadonlyMap<string, ScannedEntry>;
  readonly files: readonly ScannedEntry[];
  readonly folders: number;
  readonly skipped: readonly string[];
  readonly acls: ReadonlyMap<string, readonly Acl[]>;
  readonly missing: Scan['missing'];
  /** The znodes of files that git ignores or that cannot be imported, which --delete keeps. */
  readonly protectedRoots: ReadonlySet<string>;
}

/** Implements `grove import` for a directory. It creates a znode for every file and subdirectory. */
export async function importDirectory(context: Context, directory: string, path: string, options: DirectoryImportOptions): Promise<void> {
  if (isReservedIn(context, checkPath(path))) throw usageError(`${path} is reserved by Grove; specify a path outside /zookeeper`);
  if (options.expect !== undefined && !/^[\da-f]{16}-[\da-f]{16}$/.test(options.expect))
    throw usageError('--expect requires the digest at the end of the output of --dry-run');
  const source = await readSource(context, directory, path, options);
  const { entries, acls, missing, skipped, protectedRoots } = source;
  await withCluster(context, async (cluster, client) => {
    checkSizes(source.files, cluster.limits.maxDataBytes);
    if (options.delete === true) await requireVisibleSubtree(context, client, path, options.skipHidden);
    const deletions = options.delete === true ? await surplusZnodes(cluster, path, entries, protectedRoots) : null;
    const plan = await planImport(cluster, {
      root: path,
      entries,
      acls,
      missing,
      deletions,
      destination: `${client.clusterId ?? ''}${context.chroot}`,
    });
    if (options.expect !== undefined) requireExpected(plan, options.expect);
    if (options.dryRun === true) {
      await rehearsePlan(context, cluster, client, path, plan);
      return printPlan(context, cluster, plan, options.diff !== false, { path, skipped });
    }
    if (options.expect === undefined) {
      if (options.delete !== true && options.force !== true) await refuseOverwrite(context, cluster, path, source, plan);
      if (options.delete === true && options.allowBulkDelete !== true) checkDeletions(context, path, source, plan);
    }
    const applied = await applyPlan(context, cluster, client, path, plan, options.skipHidden === true);
    printResult(context, path, source, deletions?.length, applied);
    if (applied.lowCounters.length > 0 && options.allowPartial !== true) {
      throw new CliError(
        `the files were imported, but new sequential children of ${pathList(applied.lowCounters)} may sort before them, because the ` +
          'sequence counter could not be raised; repeat the import with the admin permission, or pass --allow-partial',
      );
    }
  });
}

async function readSource(context: Context, directory: string, root: string, options: DirectoryImportOptions): Promise<Source> {
  const found = await stat(directory).catch(() => null);
  if (found?.isDirectory() !== true) {
    const remedy =
      found === null
        ? 'check the path; the order is `grove import DIR PATH`'
        : 'use `grove put PATH --file FILE` for one file, or `grove backup restore FILE` for a backup';
    throw usageError(`${directory} is not a directory; ${remedy}`);
  }
  const scan = await scanDirectory(directory, options.includeVcs);
  const all = scan.entries.map((entry) => ({ ...entry, path: absolutePath(root, entry.path) }));
  const entries = all.filter(({ path }) => !isReservedIn(context, path));
  const problems = [...scan.unsupported.values(), ...(entries.length < all.length ? ['zookeeper: /zookeeper is reserved by Grove'] : [])];
  if (problems.length > 0 && options.allowPartial !== true)
    throw new CliError(
      `cannot import ${pathList(problems)}. Nothing was changed. Correct that, or pass --allow-partial to import the rest`,
    );
  const files = entries.filter((entry) => !entry.isDirectory);
  if (files.length === 0 && options.allowEmpty !== true)
    throw new CliError(`${directory} contains no files. Nothing was changed. Check the path and its mount, or pass --allow-empty`);
  return {
    entries: new Map(entries.map((entry) => [entry.path, entry])),
    files,
    folders: entries.length - files.length,
    skipped: [...problems, ...scan.versionControl, ...scan.ignored.values()],
    acls: new Map([...scan.acls].map(([path, acl]) => [absolutePath(root, path), acl])),
    missing: scan.missing,
    protectedRoots: new Set([...scan.unsupported.keys(), ...scan.ignored.keys()].map((path) => absolutePath(root, path))),
  };
}

/** Throws if the target is in use, unless it holds only a part of the source, as it does after an interrupted import. */
async function refuseOverwrite(
  context: Context,
  cluster: Cluster,
  root: string,
  { entries }: Source,
  { writes }: ImportPlan,
): Promise<void> {
  const replaced = writes.find(({ step }) => step.setsData && (step.existing?.stat.dataLength !== 0 || step.znode.children === 0));
  if (fullPath(context, root) === '/') {
    if (replaced !== undefined) throw new CliError(`${replaced.step.path} already exists; use --force to overwrite it`);
    return;
  }
  const target = (await cluster.read({ type: 'exists', path: root, watch: false }))?.stat ?? null;
  if (target === null || (target.numChildren === 0 && target.dataLength === 0)) return;
  const onlyAdds = replaced === undefined && writes.length > 0 && (target.dataLength === 0 || entries.get(root)?.isDirectory === false);
  if (onlyAdds && (await surplusZnodes(cluster, root, entries, new Set())).length === 0) return;
  throw new CliError(`${root} is not empty; review the changes with --dry-run, or use --force to write into it`);
}

function checkDeletions(context: Context, root: string, { entries, files }: Source, { writes, deletions, renamed }: ImportPlan): void {
  const steps = writes.map(({ step }) => step);
  const cleared = steps.filter(({ path, setsData, existing }) => setsData && existing !== null && entries.get(path)?.isDirectory === true);
  const created = new Set(steps.filter(({ existing }) => existing === null).map(({ path }) => path));
  const paths = [...deletions, ...cleared].map(({ path }) => path);
  const lost = cleared.length + deletions.filter(({ stat }) => stat.numChildren === 0 || stat.dataLength > 0).length - renamed;
  const kept = files.filter(({ path }) => !created.has(path)).length + renamed;
  refuseBulkDeletion(context, root, { paths, lost, kept }, 'review the plan with --dry-run and apply it with --expect, or ');
}

function printResult({ terminal, output }: Context, path: string, source: Source, deleted: number | undefined, applied: Applied): void {
  const { files, folders, skipped } = source;
  const { atomic, undo } = applied;
  const bytes = files.reduce((sum, entry) => sum + entry.byteLength, 0);
  terminal.progress('');
  if (output === 'json') return terminal.out(json({ path, files: files.length, folders, bytes, skipped, deleted, atomic, undo }));
  const contents = `${plural(files.length, 'file')} and ${plural(folders, 'directory', 'directories')} (${plural(bytes, 'byte')})`;
  for (const line of skipped) terminal.out(`skipped ${line}\n`);
  terminal.out(`imported ${contents} into ${path}${deleted === undefined ? '' : `, and deleted ${plural(deleted, 'znode')}`}\n`);
  if (!atomic) terminal.out('the changes did not fit in one transaction, so they were applied in several\n');
  if (undo !== null) terminal.out(`to undo the import, run:\n  ${undo}\n`);
}

function checkSizes(files: readonly ScannedEntry[], bytesMax: number): void {
  const tooLarge = files.find(({ byteLength }) => byteLength > bytesMax);
  if (tooLarge === undefined) return;
  throw new CliError(
    `${tooLarge.source} is ${tooLarge.byteLength} bytes, but the znode size limit is ${bytesMax}. Nothing was imported. Remove the file, or raise --data-max-bytes on the replicas`,
  );
}
