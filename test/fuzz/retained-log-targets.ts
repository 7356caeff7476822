import type { Block } from '@grove/raft';
import { BlockFile } from '@grove/replica/internal/disk/retained-log/block-file';
import { blockCodec, endOf, LOG_ORIGIN } from '@grove/storage';
import { corpusOf } from './fuzzer';
import { expectThat, type Target } from './target';

const WAL_PAGE_BYTES = 32 * 1024;
const FRAGMENT_HEADER_BYTES = 7;

/** Returns the blocks in the corpus files `rocksdb-*-blocks.hex`, which RocksDB wrote. */
export function corpusBlocks(): Block[] {
  const blocks: Block[] = [];
  for (let position = LOG_ORIGIN; blocks.length < 6;) {
    const block = blockCodec.seal(position, 1, 'entries', 2, Buffer.alloc(10 + 40 * blocks.length, blocks.length));
    blocks.push(block);
    position = endOf(block);
  }
  return blocks;
}

/** Moves a write-ahead log behind a filler record, so that its first record is split between two pages. */
function acrossPages(wal: Uint8Array): Uint8Array {
  const fragment = (type: number, payload: Uint8Array): Buffer =>
    Buffer.concat([Uint8Array.of(0, 0, 0, 0, payload.length & 0xff, payload.length >> 8, type), payload]);
  const split = FRAGMENT_HEADER_BYTES + 20;
  const end = FRAGMENT_HEADER_BYTES + Buffer.from(wal).readUInt16LE(4);
  const filler = fragment(1, new Uint8Array(WAL_PAGE_BYTES - FRAGMENT_HEADER_BYTES - split).fill(0xff));
  return Buffer.concat([
    filler,
    fragment(2, wal.subarray(FRAGMENT_HEADER_BYTES, split)),
    fragment(4, wal.subarray(split, end)),
    wal.subarray(end),
  ]);
}

/** Looks for each block in a damaged RocksDB file. The reader must not throw, and must return either the original block or none. */
function retainedFileTarget(format: 'table' | 'wal'): Target {
  const name = `rocksdb-${format}`;
  const intactFiles = (): Uint8Array[] => corpusOf(name).flatMap((file) => (format === 'wal' ? [file, acrossPages(file)] : [file]));
  return {
    name,
    inputs: 500,
    bases: intactFiles,
    open: () => {
      const blocks = corpusBlocks();
      const countFound = (input: Uint8Array): number => {
        const read = (position: number, length: number): Buffer => {
          expectThat(length <= Math.max(input.length, WAL_PAGE_BYTES), `${length} bytes were allocated`);
          return Buffer.from(input.subarray(position, position + length));
        };
        const file = new BlockFile(format, { size: input.length, read });
        file.range();
        return blocks.filter((block) => {
          const found = file.search(block) ?? file.scan(block);
          expectThat(found === null || Buffer.compare(found.bytes, block.bytes) === 0, `block ${block.firstIndex} is returned damaged`);
          return found !== null;
        }).length;
      };
      for (const file of intactFiles()) expectThat(countFound(file) === blocks.length, 'a block of an intact file is not found');
      return { take: (input) => void countFound(input) };
    },
  };
}

export const retainedLogTargets: readonly Target[] = [retainedFileTarget('table'), retainedFileTarget('wal')];
