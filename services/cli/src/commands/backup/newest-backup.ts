import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { SavedState } from '@grove/backup';
import { clusterIdOf } from '@grove/backup/continuous/format/object-names';
import { hasTimeline } from '@grove/backup/continuous/reading/timeline-directory';
import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { isContinuous, readTimeline, withReader, type SourceOptions } from './continuous-source';
import { backupPackage, loadBackup } from './load-backup';

export interface NewestBackup {
  /** The backup file, or the URL of the timeline. */
  readonly location: string;
  readonly isContinuous: boolean;
  readonly state: SavedState;
  /** The options of `grove-replica recover` that select the same state. */
  readonly recoverArguments: readonly string[];
}

interface Candidate {
  /** Undefined if the backup has no cluster ID, or is unreadable. */
  readonly clusterId: string | undefined;
  readonly savedMs: number;
}

/** Loads the newest backup of a source: a backup file, a directory of `*.backup` files, or a continuous backup. */
export async function loadNewest(context: Context, source: string, options: SourceOptions): Promise<NewestBackup> {
  const files = isContinuous(source) ? await backupFilesIn(source) : [source];
  if (files.length === 0) return loadNewestTimeline(context, source, options);
  const { file } = newestOf(context, source, await describeFiles(files));
  const { state } = await loadBackup(context, file, options);
  return { location: file, isContinuous: false, state, recoverArguments: ['--from', file] };
}

async function backupFilesIn(source: string): Promise<string[]> {
  // If the source is not a readable directory, the reader of continuous backups reports why.
  const names = await readdir(source).catch(() => null);
  if (names === null) return [];
  const files = names.filter((name) => name.endsWith('.backup')).map((name) => join(source, name));
  const isContinuousToo = hasTimeline(source);
  if (files.length === 0 && !isContinuousToo)
    throw new CliError(`${source} has neither *.backup files nor a continuous backup; check the path, and that its volume is mounted`);
  if (files.length === 0 || !isContinuousToo) return files;
  throw new CliError(`${source} has both backup files and a continuous backup; name a file, or a timeline from grove backup list`);
}

/** An unreadable file counts with its modification time, so that an older backup cannot hide that the newest one is corrupted. */
async function describeFiles(files: readonly string[]): Promise<(Candidate & { readonly file: string })[]> {
  const { openBackup } = await backupPackage();
  const described = [];
  for (const file of files) {
    const header = (await openBackup(file).catch(() => null))?.header;
    const savedMs = header?.savedMs ?? (await stat(file).catch(() => null))?.mtimeMs ?? 0;
    described.push({ file, clusterId: header?.clusterUuid, savedMs });
  }
  return described;
}

function loadNewestTimeline(context: Context, url: string, options: SourceOptions): Promise<NewestBackup> {
  return withReader(context, url, options, async (reader, s3) => {
    const { SavedState } = await backupPackage();
    const timelines = (await reader.catalogs()).map((catalog) => ({
      catalog,
      clusterId: clusterIdOf(catalog.timeline.name) ?? undefined,
      savedMs: Math.max(catalog.head?.completeMs ?? 0, catalog.periods.at(-1)?.to.timeMs ?? 0),
    }));
    const { catalog } = newestOf(context, url, timelines);
    const { header, tree } = await readTimeline(context, catalog, { type: 'latest' });
    const location = catalog.timeline.url;
    const recoverArguments = [
      ...['--from', location, '--at', String(header.zxid)],
      ...(options.identity ?? []).flatMap((file) => ['--identity', file]),
      ...(s3.endpoint === null ? [] : ['--backup-s3-endpoint', s3.endpoint]),
      ...(s3.region === '' ? [] : ['--backup-s3-region', s3.region]),
    ];
    return { location, isContinuous: true, state: new SavedState(header, tree), recoverArguments };
  });
}

/** Never chooses between clusters: the newest backup may be that of a test copy, or of a cluster that lost its data and started empty. */
function newestOf<C extends Candidate>({ connection }: Context, source: string, candidates: readonly C[]): C {
  const expectedClusterId = connection.clusterId;
  const clusterIds = [...new Set(candidates.flatMap(({ clusterId }) => clusterId ?? []))];
  if (expectedClusterId === undefined && clusterIds.length > 1)
    throw new CliError(`${source} has backups of several clusters; select one with --cluster-id: ${clusterIds.join(', ')}`);
  const [newest] = candidates
    .filter(({ clusterId }) => expectedClusterId === undefined || (clusterId ?? expectedClusterId) === expectedClusterId)
    .sort((one, other) => other.savedMs - one.savedMs);
  if (newest === undefined)
    throw new CliError(`${source} has no backup of cluster ${expectedClusterId}; check --cluster-id (GROVE_CLUSTER_ID)`);
  return newest;
}
