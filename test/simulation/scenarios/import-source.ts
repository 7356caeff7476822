import type { SeededRandom } from '@grove/test-kit';
import type { ImportChange, ImportedSession, ImportedZnode } from '@grove/wire';

export const ZXIDS_PER_EPOCH = 2 ** 32;
const NEW_EPOCH_CHANCE = 0.15;

/** A model of a ZooKeeper ensemble that keeps changing while it is imported. */
export class ImportSource {
  readonly znodes = new Map<string, ImportedZnode>();
  readonly sessions = new Map<bigint, ImportedSession>();
  zxid: number;
  private changes: ImportChange[] = [];

  constructor(private readonly random: SeededRandom) {
    this.zxid = random.pick([0, 1, 14, 2 ** 19]) * ZXIDS_PER_EPOCH;
  }

  /** Runs a few transactions, possibly after an election, and returns their changes. */
  advance(): readonly ImportChange[] {
    const { random } = this;
    if (random.chance(NEW_EPOCH_CHANCE)) this.zxid = (Math.floor(this.zxid / ZXIDS_PER_EPOCH) + 1) * ZXIDS_PER_EPOCH + random.below(50);
    this.changes = [];
    for (let left = random.below(10); left > 0; left -= 1) {
      this.zxid += 1;
      const kind = random.below(12);
      if (kind < 2 || this.sessions.size === 0) this.openSession();
      else if (kind === 2) this.closeSession();
      else if (kind < 8 || this.znodes.size === 0) this.create();
      else if (kind < 11) this.setData();
      else this.delete(random.pick([...this.znodes.keys()]));
    }
    return this.changes;
  }

  private openSession(): void {
    const id = BigInt.asIntN(64, (BigInt(this.random.below(256)) << 56n) + BigInt(this.zxid));
    const session = { id, timeoutMs: this.random.pick([2_000, 4_000, 6_000]) };
    this.sessions.set(id, session);
    this.changes.push({ session });
  }

  private closeSession(): void {
    const id = this.random.pick([...this.sessions.keys()]);
    for (const { path, owner } of [...this.znodes.values()]) if (owner === id) this.delete(path);
    this.sessions.delete(id);
    this.changes.push({ closedSessionId: id });
  }

  private create(): void {
    const { random, zxid } = this;
    const parents = [...this.znodes.values()].filter(({ kind }) => kind === 'persistent').map(({ path }) => path);
    const owner = random.chance(0.3) ? random.pick([...this.sessions.keys()]) : 0n;
    this.put({
      path: `${random.pick(['', ...parents])}/n${zxid.toString(16)}`,
      data: random.chance(0.2) ? null : random.bytes(random.below(100)),
      acl: [],
      kind: owner === 0n ? 'persistent' : 'ephemeral',
      owner,
      ttlMs: 0,
      czxid: zxid,
      mzxid: zxid,
      pzxid: zxid,
      ctimeMs: random.below(2 ** 30),
      mtimeMs: random.below(2 ** 30),
      version: 0,
      creations: random.below(1_000),
      aversion: random.below(3),
    });
  }

  private setData(): void {
    const znode = this.random.pick([...this.znodes.values()]);
    this.put({ ...znode, data: this.random.bytes(this.random.below(100)), mzxid: this.zxid, version: znode.version + 1 });
  }

  private put(znode: ImportedZnode): void {
    this.znodes.set(znode.path, znode);
    this.changes.push({ znode });
  }

  /** Deletes a znode unless it has children. */
  private delete(path: string): void {
    if ([...this.znodes.keys()].some((other) => other.startsWith(`${path}/`))) return;
    this.znodes.delete(path);
    this.changes.push({ deletedPath: path });
  }
}
