import { createHash } from 'node:crypto';
import { constants, createReadStream, type Stats } from 'node:fs';
import { access, lchown, mkdir, open, readFile, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isFenceName, isServerFileName } from '../files/file-names';
import { BARRIER_LOG, FILE_HEADER_BYTES, FORMAT_VERSION, LOG_MAGIC } from '../files/log-file';
import { VERSION_DIRECTORY, nullIfMissing } from '../local-server-files';
import type { ServerFiles } from '../server-files';

/** A file that keeps a server from starting. See "Fences" in DESIGN.md. */
export interface Fence {
  readonly name: string;
  /** The Grove cluster that decides whether the fence may be removed. */
  readonly clusterId: string;
}

/** Every change is idempotent. An upload belongs to a fence, and is removed with it. */
export type DirectoryChange =
  | { readonly type: 'fence' | 'unfence'; readonly fence: Fence }
  | { readonly type: 'upload'; readonly fence: Fence; readonly offset: number; readonly bytes: Uint8Array }
  /** Makes the upload the server's only snapshot, and moves all its other snapshots, logs and epochs into a subdirectory. */
  | { readonly type: 'install'; readonly fence: Fence; readonly zxid: number; readonly sha256: string };

const CLUSTER_LINE = /^cluster=(.*)$/m;

/** Changes the `version-2` directories of a server on this host. */
export class ServerDirectories {
  private readonly logs: string;
  private readonly snapshots: string;

  constructor(files: Pick<ServerFiles, 'locate'>) {
    this.logs = dirname(files.locate('log.0'));
    this.snapshots = dirname(files.locate('snapshot.0'));
  }

  async fences(): Promise<Fence[]> {
    const fences = (await readdir(this.logs)).filter(isFenceName).map(async (name) => {
      const text = await nullIfMissing(readFile(join(this.logs, name), 'utf8'));
      return text === null ? [] : [{ name, clusterId: CLUSTER_LINE.exec(text)?.[1] ?? '' }];
    });
    return (await Promise.all(fences)).flat();
  }

  /** Returns the cause and the remedy if a change would fail, or would leave files that ZooKeeper cannot use. Changes nothing. */
  async whyUnwritable(): Promise<string | null> {
    const user = process.getuid?.() ?? 0;
    for (const directory of [this.logs, this.snapshots]) {
      if (basename(directory) !== VERSION_DIRECTORY)
        return `${directory} has no ${VERSION_DIRECTORY} directory; check the path, or create that directory as ZooKeeper's user`;
      const { uid } = await stat(directory);
      if (user !== 0 && user !== uid) return `${directory} belongs to the user ${uid}; run grove there as that user or as root`;
      try {
        await access(directory, constants.W_OK);
      } catch (error) {
        return `${directory} is not writable (${(error as NodeJS.ErrnoException).code ?? ''}); check its mode and how it is mounted`;
      }
    }
    return null;
  }

  async apply(change: DirectoryChange): Promise<void> {
    const { name, clusterId } = change.fence;
    if (!isFenceName(name)) throw new Error(`${name} is not the name of a fence`);
    const fence = join(this.logs, name);
    // ZooKeeper ignores a file unless its name starts with `log` or `snapshot`.
    const upload = join(this.snapshots, `grove-upload.${name}`);
    const draft = join(this.logs, `grove-fence.${name}`);
    switch (change.type) {
      case 'fence':
        // ZooKeeper would delete an empty log, so the fence must appear with its content.
        await writeAt(draft, 0, Buffer.from(fenceText(clusterId)));
        await sync(draft);
        await rename(draft, fence);
        return sync(this.logs);
      case 'unfence':
        for (const file of [upload, draft, fence]) await rm(file, { force: true });
        return sync(this.logs);
      case 'upload':
        return writeAt(upload, change.offset, change.bytes, await this.existingSnapshot());
      case 'install':
        return this.install(fence, upload, change.zxid, change.sha256);
    }
  }

  /** Returns the attributes of one of the server's snapshots. A new snapshot must not be readable by more users than that one. */
  private async existingSnapshot(): Promise<Stats | null> {
    const name = (await readdir(this.snapshots)).find((each) => each.startsWith('snapshot.'));
    return name === undefined ? null : nullIfMissing(stat(join(this.snapshots, name)));
  }

  private async install(fence: string, upload: string, zxid: number, sha256: string): Promise<void> {
    const snapshot = join(this.snapshots, `snapshot.${zxid.toString(16)}`);
    const isRepeated = !(await exists(upload)) && (await exists(snapshot));
    if ((await sha256Of(isRepeated ? snapshot : upload)) !== sha256) throw new Error(`${upload} was corrupted during its transfer`);
    if (!(await exists(fence))) throw new Error(`${fence} has been removed, so ZooKeeper may be running`);
    if (!isRepeated) {
      await sync(upload);
      for (const directory of new Set([this.logs, this.snapshots]))
        await moveAside(directory, join(directory, `replaced-${zxid.toString(16)}`));
      await this.writeBarrier(zxid);
      await rename(upload, snapshot);
    }
    await sync(this.snapshots);
  }

  /**
   * A server lists its logs only after it has loaded a snapshot, so one that is still loading an old snapshot would miss the fence. It fails
   * on the barrier instead. A server that starts from `zxid` reads back only to the empty log after the barrier.
   */
  private async writeBarrier(zxid: number): Promise<void> {
    const emptyLog = Buffer.alloc(FILE_HEADER_BYTES);
    emptyLog.writeInt32BE(LOG_MAGIC, 0);
    emptyLog.writeInt32BE(FORMAT_VERSION, 4);
    for (const [at, content] of [BARRIER_LOG, emptyLog].entries()) {
      const log = join(this.logs, `log.${(zxid - 2 + at).toString(16)}`);
      await writeAt(log, 0, content);
      await sync(log);
    }
    await sync(this.logs);
  }
}

function fenceText(clusterId: string): string {
  return `Grove has fenced this ZooKeeper server, so that it cannot start and serve outdated data.
Do not delete this file. Use "grove migrate unfence" or "grove migrate back".
cluster=${clusterId}
`;
}

/** An old log must not stay, because a leader would send it to a follower as if nothing had happened between it and the next log. */
async function moveAside(directory: string, target: string): Promise<void> {
  const names = (await readdir(directory)).filter((name) => isServerFileName(name) && name !== 'myid');
  if (names.length === 0) return;
  await mkdir(target, { recursive: true });
  await adopt(target);
  for (const name of names) await rename(join(directory, name), join(target, name));
  await sync(target);
  await sync(directory);
}

/** A new file gets the owner of `model`, and at most its permissions. */
async function writeAt(path: string, offset: number, bytes: Uint8Array, model: Stats | null = null): Promise<void> {
  const mode = ((model?.mode ?? 0o666) & 0o666) | 0o600;
  const file = await open(path, constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW, mode);
  try {
    for (let done = 0; done < bytes.length;) done += (await file.write(bytes, done, bytes.length - done, offset + done)).bytesWritten;
  } finally {
    await file.close();
  }
  await adopt(path, model);
}

/** Gives a file that root has created to ZooKeeper's user, who owns `model` or else the file's directory. */
async function adopt(path: string, model: Stats | null = null): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = model ?? (await stat(dirname(path)));
  await lchown(path, uid, gid);
}

async function sync(path: string): Promise<void> {
  const file = await open(path, 'r');
  await file.sync().finally(() => file.close());
}

async function exists(path: string): Promise<boolean> {
  return (await nullIfMissing(stat(path))) !== null;
}

async function sha256Of(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(path, { highWaterMark: 1024 * 1024 })) hash.update(piece as Buffer);
  return hash.digest('hex');
}
