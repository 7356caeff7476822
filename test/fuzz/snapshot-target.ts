import { UnsupportedSnapshotFormatError, SnapshotLoader, type Tree } from '@grove/tree';
import { TreeDriver, TEST_LIMITS } from '@grove/tree/testing/tree-driver';
import { expectThat, type Target } from './target';

function chunksOf(tree: Pick<Tree, 'beginSnapshot'>): { chunks: Uint8Array[]; zxid: number; digest: string } {
  const cursor = tree.beginSnapshot();
  const chunks: Uint8Array[] = [];
  for (let chunk = cursor.next(300); chunk !== null; chunk = cursor.next(300)) chunks.push(chunk);
  return { chunks, zxid: cursor.zxid, digest: cursor.digest };
}

function populated(): Pick<Tree, 'beginSnapshot'> {
  const driver = new TreeDriver();
  for (let n = 0; n < 12; n++) driver.create(`/n${n}`, { data: new Uint8Array(n * 9).fill(n) });
  driver.create('/n1/child');
  driver.create('/listed', { acl: [{ rights: 31, identity: { scheme: 'ip', id: '10.0.0.0/8' } }] });
  driver.write({ type: 'setQuota', path: '/n1', quota: { countHard: 10, countSoft: 5, bytesHard: 1000, bytesSoft: 500 } });
  return driver.tree;
}

/**
 * Loads a snapshot in which one chunk is mutated but has a valid checksum. The loader must either reject the snapshot or produce a state
 * that matches the snapshot's state checksum.
 */
export const snapshotTarget: Target = {
  name: 'snapshot',
  inputs: 200,
  bases: () => chunksOf(populated()).chunks,
  open: (random) => {
    const { chunks, zxid, digest } = chunksOf(populated());
    return {
      take: (input) => {
        const at = random.below(chunks.length);
        const loader = new SnapshotLoader(TEST_LIMITS);
        try {
          chunks.forEach((chunk, n) => loader.add(n === at ? input : chunk));
          const loaded = loader.finish(zxid, digest);
          expectThat(loaded.recomputeDigest() === digest, 'the loaded state does not match the digest');
        } catch (error) {
          // The loader may throw only its own validation errors. Runtime errors, such as an out-of-range access or a failed allocation, are
          // bugs.
          const typed = error instanceof UnsupportedSnapshotFormatError || (error instanceof Error && error.constructor === Error);
          if (!typed) throw error;
        }
      },
    };
  },
};
