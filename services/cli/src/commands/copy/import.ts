import { readFile, stat } from 'node:fs/promises';
import { Planner, Transfer, absolutePath, countersOfNames, missingAncestors, planningBatches, requireNoProblem } from '@grove/subtree';
import type { Cluster, Step, Znode } from '@grove/subtree';
import { fullPath, isReservedIn } from '../../client/chroot';
import { checkPath } from '../../client/context';
import type { Context } from '../../client/context';
import { createChroot } from '../../client/missing-chroot';
import { withCluster } from '../../client/subtree-cluster';
import { CliError, usageError } from '../../errors/cli-error';
import { scanDirectory } from '../../files/scan-directory';
import type { ScannedEntry } from '../../files/scan-directory';
import { json } from '../../output/format';
import { lowCountersNote } from '../../output/path-lists';
import { plural } from '../../output/plural';
import { Progress } from '../../output/progress';

/** Implements `grove import` for a directory. It creates a znode for every file and subdirectory. */
export async function importDirectory(
  context: Context,
  directory: string,
  path: string,
  { force = false }: { readonly force?: boolean },
): Promise<void> {
  if (isReservedIn(context, checkPath(path))) throw usageError(`${path} is reserved by Grove; specify a path outside /zookeeper`);
  const { terminal } = context;
  const found = await stat(directory).catch(() => null);
  if (found?.isDirectory() !== true) {
    const remedy =
      found === null
        ? 'check the path; the order is `grove import DIR PATH`'
        : 'use `grove put PATH --file FILE` for one file, or `grove backup restore FILE` for a backup';
    throw usageError(`${directory} is not a directory; ${remedy}`);
  }
  const scan = await scanDirectory(directory);
  const entries = scan.entries.filter((entry) => !isReservedIn(context, absolutePath(path, entry.path)));
  const skipped = [...scan.skipped, ...(entries.length < scan.entries.length ? ['zookeeper: /zookeeper is reserved by Grove'] : [])];
  for (const line of skipped) terminal.note(`skipped ${line}`);
  const files = entries.filter((entry) => !entry.isDirectory);
  // The data file of a directory replaces the directory's entry, at the same position.
  const byPath = new Map(entries.map((entry) => [absolutePath(path, entry.path), entry]));
  const counters = countersOfNames(byPath.keys());

  await withCluster(context, async (cluster, client) => {
    checkSizes(files, cluster.limits.maxDataBytes);
    const target = force || fullPath(context, path) === '/' ? null : await client.exists(path);
    if (target !== null && (target.numChildren > 0 || target.dataLength > 0)) {
      throw new CliError(`${path} is not empty; delete it with \`grove rm -r ${path}\`, or use --force to write into it`);
    }
    await createChroot(client);
    const ancestors = await missingAncestors(cluster, path);
    /** The first pass reads no files. It finds the znodes that cannot be written, so that they cause no partial import. */
    async function* steps(withData: boolean): AsyncGenerator<Step[]> {
      const planner = new Planner(cluster, 'data');
      yield await planner.plan(ancestors.map((each) => ({ path: each, data: undefined })));
      for (const batch of planningBatches(byPath, ([, { byteLength }]) => byteLength)) {
        const planned = await planner.plan(await znodesOf(cluster, batch, counters, withData));
        requireNoProblem(planned);
        for (const { path: each, existing } of planned) {
          const entry = byPath.get(each);
          if (existing === null || entry === undefined || entry.isDirectory) continue;
          const { kind, dataLength } = existing.stat;
          if (!force && (entry.isDirectoryData !== true || dataLength > 0))
            throw new CliError(`${each} already exists; use --force to overwrite it`);
          if (!withData && kind !== 'persistent')
            terminal.note(`${each} remains a ${kind} znode, so the cluster may delete it and its data automatically`);
        }
        if (withData) yield planned;
      }
    }
    for await (const planned of steps(false)) requireNoProblem(planned);
    const progress = new Progress(terminal, 'imported', { total: ancestors.length + byPath.size });
    const { lowCounters } = await new Transfer(cluster, { moved: null, onProgress: ({ written }) => progress.reach(written) }).run(
      steps(true),
    );
    if (lowCounters.length > 0) terminal.note(lowCountersNote(lowCounters));
  });
  terminal.progress('');
  const bytes = files.reduce((sum, entry) => sum + entry.byteLength, 0);
  const directoryCount = entries.length - files.length;
  if (context.output === 'json') terminal.out(json({ path, files: files.length, folders: directoryCount, bytes, skipped }));
  else
    terminal.out(
      `imported ${plural(files.length, 'file')} and ${plural(directoryCount, 'directory', 'directories')} (${plural(bytes, 'byte')}) into ${path}\n`,
    );
}

function znodesOf(
  cluster: Cluster,
  entries: readonly (readonly [string, ScannedEntry])[],
  counters: ReadonlyMap<string, number>,
  withData: boolean,
): Promise<Znode[]> {
  return cluster.map(entries, async ([path, { source, isDirectory, isDirectoryData }]) => {
    const data = isDirectory || !withData ? undefined : await readFile(source);
    return {
      path,
      data,
      counter: counters.get(path) ?? 0,
      isEmptyFile: data?.length === 0,
      ...(!isDirectory && isDirectoryData !== true && { children: 0 }),
    };
  });
}

function checkSizes(files: readonly ScannedEntry[], bytesMax: number): void {
  const tooLarge = files.find(({ byteLength }) => byteLength > bytesMax);
  if (tooLarge === undefined) return;
  throw new CliError(
    `${tooLarge.source} is ${tooLarge.byteLength} bytes, but the znode size limit is ${bytesMax}. Nothing was imported. Remove the file, or raise --data-max-bytes on the replicas`,
  );
}
