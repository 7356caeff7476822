import { ErrorCode, type Stat } from '@grove/typescript';
import { hasCode } from '../errors/cli-error';
import { joinPath } from './walk-tree';
import type { ZnodeReader } from './znode-reader';

export interface ListedZnode {
  readonly path: string;
  /** Null if the caller may not read the znode. */
  readonly stat: Stat | null;
}

const PAGE_ZNODES = 1_000;

/** Lists the children of a znode with their stats. The listing ends early if the znode is deleted. */
export async function* childPages(reader: ZnodeReader, parent: string): AsyncGenerator<ListedZnode[], void, undefined> {
  try {
    for await (const { children } of reader.getChildrenPages(parent, { withStat: true, pageSize: PAGE_ZNODES })) {
      yield children.map(({ name, stat }) => ({ path: joinPath(parent, name), stat }));
    }
  } catch (error) {
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
  }
}
