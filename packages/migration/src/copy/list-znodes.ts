import { inParallel } from '@grove/subtree';
import { readFrom, type CopySide } from './side';

const READS_AT_A_TIME = 64;

/** Returns the number of children of each znode that is not ephemeral, by relative path. */
export async function listZnodes(role: 'source' | 'target', side: CopySide): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (let level = ['']; level.length > 0;) {
    const next: string[] = [];
    await inParallel(level, READS_AT_A_TIME, async (path) => {
      const znode = side.isReserved(path) ? null : await readFrom(role, side, path);
      if (znode === null || znode.kind === 'ephemeral') return;
      found.set(path, znode.children.length);
      for (const name of znode.children) next.push(`${path}/${name}`);
    });
    level = next;
  }
  return found;
}
