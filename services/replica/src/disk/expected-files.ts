import { readdirSync, statSync, type BigIntStats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The kinds of file of which a RocksDB database always has at least one. It creates a successor before it deletes one. */
const ESSENTIAL_FILES: Readonly<Record<string, RegExp>> = { CURRENT: /^CURRENT$/, 'MANIFEST-*': /^MANIFEST-/, '*.log': /^\d+\.log$/ };
/** The errors which show that a path is gone. Others, such as EMFILE, say nothing about it. */
const GONE = ['ENOENT', 'ENOTDIR', 'ESTALE'];

interface Database {
  names: readonly string[];
  readonly usesTable: (name: string) => boolean;
}

/**
 * The files that a replica needs at its next start. A write to an open file succeeds after the file has been deleted or its directory
 * renamed, so only a look at the paths shows that the write will be lost.
 */
export class ExpectedFiles {
  private readonly openFiles = new Map<string, BigIntStats>();
  private readonly databases = new Map<string, Database>();

  /** The process must keep the file open. Its inode number is then stable on every file system, and cannot be reused. */
  addOpenFile(path: string): void {
    this.openFiles.set(path, statSync(path, { bigint: true }));
  }

  /** Files that are already missing are not expected, because the verification at startup deals with them. */
  addDatabase(directory: string, usesTable: Database['usesTable'] = () => false): void {
    let names: readonly string[] = [];
    try {
      names = readdirSync(directory);
    } catch {
      // The process may be out of file descriptors. The first check lists the directory again.
    }
    this.databases.set(directory, { names, usesTable });
  }

  /** Call this before the database is deleted on purpose. */
  removeDatabase(directory: string): void {
    this.databases.delete(directory);
  }

  /** Describes the first file that is lost, or returns null. Uses one pool thread at a time, and never rejects. */
  async findLoss(): Promise<string | null> {
    for (const [path, { dev, ino }] of this.openFiles) {
      const found = await stat(path, { bigint: true }).catch(isGone);
      if (found === true) return `${path} was deleted or moved`;
      if (found !== false && (found.dev !== dev || found.ino !== ino)) return `${path} was replaced`;
    }
    for (const [directory, database] of this.databases) {
      const names = await readdir(directory).catch(isGone);
      if (names === false || this.databases.get(directory) !== database) continue;
      if (names === true) return `${directory} was deleted or moved`;
      const lost = lostFile(database, names);
      if (lost !== undefined) return `${join(directory, lost)} was deleted or moved`;
      database.names = names;
    }
    return null;
  }
}

function isGone({ code = '' }: NodeJS.ErrnoException): boolean {
  return GONE.includes(code);
}

function lostFile({ names: before, usesTable }: Database, now: readonly string[]): string | undefined {
  const has = (names: readonly string[], pattern: RegExp): boolean => names.some((name) => pattern.test(name));
  const kind = Object.entries(ESSENTIAL_FILES).find(([, pattern]) => has(before, pattern) && !has(now, pattern));
  return kind?.[0] ?? before.find((name) => name.endsWith('.sst') && !now.includes(name) && usesTable(name));
}
