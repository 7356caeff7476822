import { ByteArena } from '@grove/tree/memory/byte-arena';
import { finalMix } from '@grove/tree/memory/final-mix';
import { ZnodeRecord } from './znode-record';

/** The index is divided by the top bits of the hash, so that growing it never moves more than a small share of the entries. */
const SHARD_BITS = 8;
const SHARD_SLOTS_MIN = 8;
const LOAD_MAX = 0.7;

/** An open-addressing hash table with linear probing. A slot with the reference 0 is free. */
class Shard {
  references = new Uint32Array(SHARD_SLOTS_MIN);
  hashes = new Int32Array(SHARD_SLOTS_MIN);
  count = 0;

  add(hash: number, reference: number): void {
    this.count += 1;
    if (this.count > this.references.length * LOAD_MAX) {
      const { references, hashes } = this;
      this.references = new Uint32Array(references.length * 2);
      this.hashes = new Int32Array(references.length * 2);
      references.forEach((old, slot) => {
        if (old !== 0) this.insertSlot(hashes[slot] ?? 0, old);
      });
    }
    this.insertSlot(hash, reference);
  }

  /** Frees a slot, and moves later entries back so that no probe sequence is interrupted. */
  remove(slot: number): void {
    const { references, hashes } = this;
    const mask = references.length - 1;
    let free = slot;
    for (let next = (free + 1) & mask; references[next] !== 0; next = (next + 1) & mask) {
      const hash = hashes[next] ?? 0;
      if (((next - hash) & mask) < ((next - free) & mask)) continue;
      references[free] = references[next] ?? 0;
      hashes[free] = hash;
      free = next;
    }
    references[free] = 0;
    this.count -= 1;
  }

  private insertSlot(hash: number, reference: number): void {
    const mask = this.references.length - 1;
    let slot = hash & mask;
    while (this.references[slot] !== 0) slot = (slot + 1) & mask;
    this.references[slot] = reference;
    this.hashes[slot] = hash;
  }
}

/** Maps paths to znodes, outside the JavaScript heap. Records and references that it returns are valid until the next change. */
export class ZnodeTable {
  private readonly arena = new ByteArena();
  private readonly shards: Shard[] = [];
  count = 0;
  /** The low 32 bits of ZooKeeper's tree digest, which is the sum of the znodes' digests. */
  digest = 0;

  get(path: Uint8Array): ZnodeRecord | null {
    const hash = hashOf(path, 0, path.length);
    const shard = this.shardOf(hash);
    const slot = this.slotOf(shard, hash, path, 0, path.length);
    return slot < 0 ? null : this.at(shard.references[slot] ?? 0);
  }

  /** Adds or replaces a znode. The record must not be a view of this table. */
  put(record: ZnodeRecord): void {
    const { bytes, start, pathStart, pathLength } = record;
    const hash = hashOf(bytes, pathStart, pathLength);
    const shard = this.shardOf(hash);
    const slot = this.slotOf(shard, hash, bytes, pathStart, pathLength);
    if (slot >= 0) this.removeSlot(shard, slot);
    shard.add(hash, this.arena.store(bytes, start, start + record.length));
    this.count += 1;
    this.digest = (this.digest + record.digest) | 0;
  }

  remove(path: Uint8Array): void {
    const hash = hashOf(path, 0, path.length);
    const shard = this.shardOf(hash);
    const slot = this.slotOf(shard, hash, path, 0, path.length);
    if (slot >= 0) this.removeSlot(shard, slot);
  }

  at(reference: number): ZnodeRecord {
    return new ZnodeRecord(this.arena.bytesOf(reference), this.arena.offsetOf(reference));
  }

  /** Yields the references of all znodes in groups, in no particular order. */
  *references(): Generator<Uint32Array> {
    for (const shard of Object.values(this.shards)) yield shard.references.filter((reference) => reference !== 0);
  }

  private shardOf(hash: number): Shard {
    return (this.shards[hash >>> (32 - SHARD_BITS)] ??= new Shard());
  }

  /** Returns -1 if the path is not in the table. */
  private slotOf({ references, hashes }: Shard, hash: number, bytes: Uint8Array, start: number, length: number): number {
    const mask = references.length - 1;
    for (let slot = hash & mask; references[slot] !== 0; slot = (slot + 1) & mask) {
      if (hashes[slot] !== hash) continue;
      const { bytes: stored, pathStart, pathLength } = this.at(references[slot] ?? 0);
      if (pathLength !== length) continue;
      let same = 0;
      while (same < length && stored[pathStart + same] === bytes[start + same]) same += 1;
      if (same === length) return slot;
    }
    return -1;
  }

  private removeSlot(shard: Shard, slot: number): void {
    const reference = shard.references[slot] ?? 0;
    const { digest, length } = this.at(reference);
    this.arena.free(reference, length);
    shard.remove(slot);
    this.count -= 1;
    this.digest = (this.digest - digest) | 0;
  }
}

/** FNV-1a. */
function hashOf(bytes: Uint8Array, start: number, length: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = start; at < start + length; at += 1) hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x01000193);
  return finalMix(hash);
}
