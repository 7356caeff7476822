import type { Tree } from '@grove/tree';
import type { ImportedSession, ImportedZnode } from '@grove/wire';
import type { Content } from '../source/selection';

/** The cluster's state as ZooKeeper's clients are to read it. */
export class ExportedState implements Content {
  /** The sessions that were opened on Grove. ZooKeeper does not accept their passwords. */
  readonly ownSessions: { readonly id: number; readonly timeoutMs: number; readonly ephemeralCount: number }[] = [];

  constructor(readonly tree: Tree) {
    tree.forEachSession(({ id, zookeeperId, timeoutMs, ephemeralCount }) => {
      if (zookeeperId === null) this.ownSessions.push({ id, timeoutMs, ephemeralCount });
    });
  }

  get size(): number {
    return this.tree.znodeCount;
  }

  znodes(): Iterable<ImportedZnode> {
    return this.tree.imports.znodes();
  }

  znode(path: string): ImportedZnode | null {
    return this.tree.imports.znode(path);
  }

  /** Includes Grove's own sessions that have ephemeral znodes, so that ZooKeeper releases their locks only after a full timeout. */
  sessions(): ImportedSession[] {
    const owners = this.ownSessions.filter(({ ephemeralCount }) => ephemeralCount > 0);
    return [...this.tree.imports.sessions(), ...owners.map(({ id, timeoutMs }) => ({ id: BigInt(id), timeoutMs }))];
  }
}
