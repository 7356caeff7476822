import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { RetentionResult, WrittenBackup } from '@grove/backup';
import { ErrorCode, GroveError, listTraffic, saveSnapshot, status, type SavedSnapshotHeader } from '@grove/typescript';
import { interruptSignal, unlessInterrupted } from '../../output/interrupt';
import { incompleteBackup, openBackupStream, printSummary, type BackupStream } from './backup-stream';
import type { Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
import { json, megabytes, seconds } from '../../output/format';
import { backupPackage } from './load-backup';
import { reportBackup } from './report-backup';
import { Progress } from '../../output/progress';

/** Implements `grove backup save`. */

export interface SaveCommandOptions {
  readonly force?: boolean;
  readonly dir?: string;
  readonly keep?: number;
}

const STATUS_MS_MAX = 3_000;
const OUTDATED = 'ZooKeeper is authoritative (after grove migrate back, or during an import), so Grove does not have the current data';

/**
 * Errors that every replica would return, so there is no point in trying another replica. NOAUTH is not in this set, because each replica
 * has its own superuser setting and another replica may accept the caller.
 */
const PERMANENT_ERRORS: ReadonlySet<number> = new Set([ErrorCode.AUTHFAILED, ErrorCode.BADARGUMENTS]);

interface Saved {
  readonly file: string;
  readonly endpoint: string;
  readonly header: SavedSnapshotHeader;
  readonly written: WrittenBackup;
  /** True if ZooKeeper was authoritative. */
  readonly isOutdated: boolean;
}

interface Destination {
  readonly fileOf: (header: SavedSnapshotHeader) => string;
  readonly replaces: boolean;
  /** False for an existing file and for a directory of scheduled backups, where an outdated backup would displace a usable one. */
  readonly acceptsOutdated: boolean;
  /** The output stream, or null if the destination is a regular file. */
  readonly stream: BackupStream | null;
}

export async function saveBackup(context: Context, file: string | undefined, options: SaveCommandOptions): Promise<void> {
  const { dir, keep, force } = options;
  if ((file === undefined) === (dir === undefined))
    throw usageError('specify either a file (grove backup save FILE) or a directory with --dir');
  if (keep !== undefined && dir === undefined) throw usageError('--keep requires --dir');
  const { terminal } = context;
  const { backupName, keepNewest, openBackup } = await backupPackage();
  const startMs = performance.now();
  if (dir !== undefined) await mkdir(dir, { recursive: true });
  // A generated file name contains the time and the zxid. An existing file with the same name therefore has the same content, and it is
  // safe to replace that file.
  const fileOf = (header: SavedSnapshotHeader): string => file ?? join(dir ?? '', backupName(header, Date.now()));
  const signal = interruptSignal(terminal);
  const stream = file === undefined ? null : await openBackupStream(terminal, file, signal);
  const acceptsOutdated = file !== undefined && (stream !== null || !existsSync(file));
  const destination = { fileOf, replaces: force === true || dir !== undefined, acceptsOutdated, stream };
  const saved = await saveFromOne(context, destination, signal).finally(() => stream?.close());
  if (saved.isOutdated)
    throw new CliError(
      `${OUTDATED}. ${saved.file} was written, but only grove-replica recover --force accepts it; back up ZooKeeper instead`,
    );
  const elapsed = (performance.now() - startMs) / 1000;

  const { header, written, endpoint } = saved;
  let retained: RetentionResult = { deleted: [], damaged: [] };
  if (dir !== undefined) {
    terminal.progress(`verifying ${saved.file} …`);
    await unlessInterrupted(terminal, (await openBackup(saved.file)).check());
  }
  if (dir !== undefined && keep !== undefined) {
    terminal.progress(`verifying older backups in ${dir} …`);
    retained = await unlessInterrupted(terminal, keepNewest(dir, keep, header, basename(saved.file)));
  }
  terminal.progress('');
  if (dir !== undefined) await unlessInterrupted(terminal, reportBackup(context));
  for (const fault of retained.damaged) terminal.note(`not deleted: ${fault}`);
  const report = (text: string): void => printSummary(terminal, stream, text);
  if (context.output === 'json') {
    const { cluster, zxid, timeMs, znodes, sessions } = header;
    const { bytes, fileBytes } = written;
    const time = new Date(timeMs).toISOString();
    report(
      json({
        file: saved.file,
        cluster,
        zxid,
        time,
        znodes,
        sessions,
        bytes,
        fileBytes,
        endpoint,
        seconds: elapsed,
        deleted: retained.deleted,
      }),
    );
    return;
  }
  report(
    `saved ${saved.file}: ${header.znodes} znodes and ${header.sessions} sessions of cluster ${header.cluster} at zxid ${header.zxid}, ${megabytes(written.fileBytes)}, in ${seconds(elapsed)} from ${endpoint}\n`,
  );
  for (const name of retained.deleted) terminal.out(`deleted ${name}\n`);
}

/** Tries the replicas in order until one delivers a complete snapshot. */
async function saveFromOne(
  context: Context,
  { fileOf, replaces, acceptsOutdated, stream }: Destination,
  signal: AbortSignal,
): Promise<Saved> {
  const { terminal, auth, connection } = context;
  const { BackupError, beginsOutdatedState, streamBackup, writeBackup } = await backupPackage();
  /** The endpoints that failed, grouped by error message, because all endpoints usually fail with the same message. */
  const failures = new Map<string, string[]>();
  let last: GroveError | undefined;
  for (const endpoint of await followersFirst(context)) {
    signal.throwIfAborted();
    terminal.progress(`waiting for a snapshot from ${endpoint} …`);
    try {
      await unlessInterrupted(terminal, awaitTokenCheck(context, endpoint));
      const { header, chunks: received } = await saveSnapshot(endpoint, { auth, signal, ...connection });
      let isOutdated = false;
      const chunks = inspectFirst(received, (chunk) => {
        isOutdated = beginsOutdatedState(chunk);
        if (isOutdated && !acceptsOutdated) throw new CliError(`${OUTDATED}. No backup was saved or deleted; back up ZooKeeper instead`);
      });
      const progress = new Progress(terminal, `saving from ${endpoint}:`, { total: header.bytes, amount: megabytes });
      const onProgress = (bytes: number): void => progress.reach(bytes);
      const file = fileOf(header);
      const written = await (stream === null
        ? writeBackup(file, header, chunks, { replaces, onProgress })
        : unlessInterrupted(terminal, streamBackup(stream, header, chunks, onProgress)).catch((error: unknown) => {
            signal.throwIfAborted();
            // Do not fail over: the next replica would resend the backup from the beginning, and the output stream cannot be rewound.
            throw incompleteBackup(file, error);
          }));
      if (failures.size > 0) terminal.note(`earlier attempts failed: ${describeFailures(failures)}`);
      return { file, endpoint, header, written, isOutdated };
    } catch (error) {
      if (error instanceof BackupError) throw new CliError(`${error.message} (use --force to overwrite it)`);
      if (!(error instanceof GroveError) || PERMANENT_ERRORS.has(error.code)) throw error;
      failures.set(error.message, [...(failures.get(error.message) ?? []), endpoint]);
      last = error;
    }
  }
  const summary = new CliError(`no replica delivered a snapshot, so nothing was written. ${describeFailures(failures)}`);
  throw Object.assign(summary, { cause: failures.size === 1 ? last : undefined });
}

async function* inspectFirst(chunks: AsyncIterable<Uint8Array>, inspect: (chunk: Uint8Array) => void): AsyncGenerator<Uint8Array> {
  let isFirst = true;
  for await (const chunk of chunks) {
    if (isFirst) inspect(chunk);
    isFirst = false;
    yield chunk;
  }
}

/**
 * Throws if the replica cannot verify a bearer token within --timeout, for example because the issuer does not respond. The snapshot call
 * itself cannot have that limit, because building a large snapshot may take longer. Other errors are left to the snapshot call.
 */
async function awaitTokenCheck({ auth, connection, timeoutMs }: Context, endpoint: string): Promise<void> {
  if (auth.every(({ scheme }) => scheme !== 'bearer')) return;
  await listTraffic(endpoint, 1, { timeoutMs, auth, ...connection }).catch((error: unknown) => {
    if (!(error instanceof GroveError) || error.code !== ErrorCode.OPERATIONTIMEOUT) return;
    throw new GroveError(error.code, '', 'authentication timed out; check that the replica is running and can reach the token issuer');
  });
}

function describeFailures(failures: ReadonlyMap<string, readonly string[]>): string {
  return Array.from(failures, ([message, endpoints]) => `${endpoints.join(', ')}: ${message}`).join('; ');
}

/**
 * Orders the endpoints by preference as a snapshot source: first followers, then the leader, then replicas without a leader, and finally
 * unreachable replicas.
 */
async function followersFirst({ endpoints, timeoutMs, connection }: Context): Promise<readonly string[]> {
  const ranked = await Promise.all(
    endpoints.map(async (endpoint) => {
      const found = await status(endpoint, { timeoutMs: Math.min(timeoutMs, STATUS_MS_MAX), ...connection }).catch(() => null);
      const rank = found === null ? 3 : found.role === 'leader' ? 1 : found.leader === 0 ? 2 : 0;
      return { endpoint, rank };
    }),
  );
  return ranked.sort((one, other) => one.rank - other.rank).map(({ endpoint }) => endpoint);
}
