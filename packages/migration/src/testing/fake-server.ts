import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { JuteWriter } from '@grove/zookeeper-wire';
import { adler32 } from '../files/adler';
import { END_MARKER, FORMAT_VERSION, LOG_MAGIC } from '../files/log-file';
import type { ServerFile, ServerFiles } from '../server-files';
import type { FakeLeader, FakeTransaction } from './fake-leader';
import { encodeSnapshot, type Compression } from './snapshot-writer';

/** A server's files, in memory. */
export class FakeServer implements ServerFiles {
  /** The number of zeros after the last record of each log. */
  paddingBytes = 4096;
  /** While set, every call rejects with it. */
  failure: Error | null = null;
  calls = 0;
  bytesRead = 0;
  private readonly stored = new Map<string, Buffer>();
  private readonly logs = new Map<string, FakeTransaction[]>();
  private readonly staleLogs = new Set<string>();
  private openLog: string | null = null;
  private readonly saved = new Map<string, Buffer>();

  constructor(readonly label: string) {}

  /** The files by name. A test may change them. */
  get files(): Map<string, Buffer> {
    for (const name of this.staleLogs) this.stored.set(name, encodeLog(this.logs.get(name) ?? [], this.paddingBytes));
    this.staleLogs.clear();
    return this.stored;
  }

  setEpoch(current: number, accepted: number = current): void {
    this.stored.set('currentEpoch', Buffer.from(String(current)));
    this.stored.set('acceptedEpoch', Buffer.from(String(accepted)));
  }

  append(transaction: FakeTransaction): void {
    if (this.openLog === null) {
      this.openLog = `log.${transaction.zxid.toString(16)}`;
      this.logs.set(this.openLog, []);
    }
    this.logs.get(this.openLog)?.push(transaction);
    this.staleLogs.add(this.openLog);
  }

  /** The next transaction begins a new log. */
  rollLog(): void {
    this.openLog = null;
  }

  /** Writes a snapshot of the leader's state, and returns its name. */
  snapshot(leader: FakeLeader, compression: Compression = ''): string {
    const name = `snapshot.${leader.zxid.toString(16)}${compression}`;
    this.stored.set(name, encodeSnapshot(leader, compression));
    return name;
  }

  /** Removes the transactions after `zxid`. */
  truncate(zxid: number): void {
    const { files } = this;
    for (const [name, transactions] of this.logs) {
      const kept = transactions.filter((transaction) => transaction.zxid <= zxid);
      if (kept.length === transactions.length) continue;
      this.logs.set(name, kept);
      if (kept.length > 0) files.set(name, encodeLog(kept, 0));
      else files.delete(name);
    }
    this.rollLog();
  }

  /** Makes `dataDir` a copy of the files. Each changed file is replaced atomically. Use one directory per server. */
  saveTo(dataDir: string): void {
    mkdirSync(join(dataDir, 'version-2'), { recursive: true });
    const pathOf = (name: string): string => join(dataDir, name === 'myid' ? '' : 'version-2', name);
    for (const [name, bytes] of this.files) {
      if (this.saved.get(name) === bytes) continue;
      writeFileSync(`${pathOf(name)}.tmp`, bytes);
      renameSync(`${pathOf(name)}.tmp`, pathOf(name));
      this.saved.set(name, bytes);
    }
    for (const name of this.saved.keys()) if (!this.stored.has(name)) rmSync(pathOf(name), { force: true });
  }

  locate(name: string): string {
    return `${this.label}/${name}`;
  }

  list(): Promise<ServerFile[]> {
    return this.respond([...this.files].map(([name, { length }]) => ({ name, bytes: length })));
  }

  read(name: string, offset: number, length: number): Promise<Uint8Array | null> {
    const bytes = this.files.get(name)?.subarray(offset, offset + length) ?? null;
    this.bytesRead += bytes?.length ?? 0;
    return this.respond(bytes);
  }

  private respond<T>(result: T): Promise<T> {
    this.calls += 1;
    return this.failure === null ? Promise.resolve(result) : Promise.reject(this.failure);
  }
}

function encodeLog(transactions: readonly FakeTransaction[], paddingBytes: number): Buffer {
  const writer = new JuteWriter();
  writer.int32(LOG_MAGIC);
  writer.int32(FORMAT_VERSION);
  writer.integer(0);
  const pieces = [writer.take()];
  for (const { body } of transactions) {
    writer.integer(adler32(body));
    writer.int32(body.length);
    pieces.push(writer.take(), body, Buffer.of(END_MARKER));
  }
  return Buffer.concat([...pieces, Buffer.alloc(paddingBytes)]);
}
