import { createRequire } from 'node:module';
import type { Moment } from '@grove/backup/continuous';
import { pointText } from '@grove/backup/continuous/reading/moment';
import { s3Options, type Location } from '@grove/backup/continuous/storage/location';
import type { RescuedState } from '@grove/engine';
import { lineageOf } from '@grove/wire';
import type * as BackupProgram from '../backup-program';
import { backupProgramPath } from '../backup-program-path';
import type { Configuration } from '../configuration/configuration';

interface Source {
  readonly location: Location;
  readonly moment: Moment;
  readonly identityFiles: readonly string[];
  readonly acceptsOutdated: boolean;
}

const PROGRESS_MS = 1_000;

export function unreadableStateWarning(source: string, reason: string): string {
  return `warning: cannot read ${source}, so its sequential names may repeat, and its revocations may be lost: ${reason}`;
}

/** Reads the state at a moment from a continuous backup. `summary` describes it for the operator. */
export async function readContinuousBackup(
  { engine, backup }: Configuration,
  source: Source,
  progress: (line: string) => void,
): Promise<RescuedState & { readonly summary: readonly string[] }> {
  const { BackupReader, readState } = createRequire(__filename)(backupProgramPath) as typeof BackupProgram;
  const s3 = source.location.type === 's3' ? s3Options(backup.s3, process.env, '--backup-s3') : backup.s3;
  const reader = await BackupReader.open({ ...source, s3 });
  try {
    const catalog = await reader.onlyCatalog();
    const { url } = catalog.timeline;
    progress(`reading ${url} …`);
    let reportedMs = performance.now();
    const onProgress = (line: string): void => {
      if (performance.now() - reportedMs < PROGRESS_MS) return;
      reportedMs = performance.now();
      progress(`${line} …`);
    };
    const { acceptsOutdated } = source;
    const otherStates = await reader.otherStates(catalog, source.moment, { engine, onProgress }, (other, reason) =>
      progress(unreadableStateWarning(other, reason)),
    );
    const { tree, header, warnings } = await readState(catalog, source.moment, { engine, onProgress, acceptsOutdated });
    for (const warning of warnings) progress(`warning: ${warning}; other objects were used instead`);
    const end = catalog.periods.at(-1)?.to ?? header;
    const summary = [
      `${url} contains ${tree.znodeCount} znodes of cluster ${header.cluster} at ${pointText(header)}.`,
      end.zxid > header.zxid
        ? `The backup continues to ${pointText(end)}. Those later writes are left out.`
        : `Writes after ${new Date(end.timeMs).toISOString()} are not in the backup.`,
    ];
    return { tree, lineage: lineageOf(header), term: 0, ...(await reader.highWaterMarks(catalog)), otherStates, summary };
  } finally {
    reader.close();
  }
}
