import type { ImportChange, ImportedSession, ImportedZnode } from '@grove/wire';
import type { ZooKeeperState } from '../../zookeeper-state';

/** Each system keeps its own membership in this znode. */
const CONFIG_PATH = '/zookeeper/config';

/** Znodes and sessions that can be compared and imported. Both ZooKeeper's state and the cluster's have this form. */
export interface Content {
  znodes(): Iterable<ImportedZnode>;
  znode(path: string): ImportedZnode | null;
  sessions(): ImportedSession[];
}

/** The part of ZooKeeper's state that is migrated: everything except /zookeeper/config and, on request, the sessions and their znodes. */
export class Selection implements Content {
  constructor(
    private readonly state: ZooKeeperState,
    private readonly dropsSessions: boolean,
  ) {}

  /** An upper bound on the number of znodes, for progress lines. */
  get size(): number {
    return this.state.znodeCount;
  }

  /** Yields parents before their children, and siblings in the order of their creation. The data is valid until the next poll. */
  *znodes(): Iterable<ImportedZnode> {
    for (const znode of this.state.znodes(false)) if (this.includes(znode)) yield znode;
  }

  znode(path: string): ImportedZnode | null {
    const znode = this.state.znode(path);
    return znode !== null && this.includes(znode) ? znode : null;
  }

  sessions(): ImportedSession[] {
    return this.dropsSessions ? [] : this.state.sessions();
  }

  /** Restricts changes of ZooKeeper's state to this selection. */
  changes(changes: readonly ImportChange[]): readonly ImportChange[] {
    if (!this.dropsSessions) return changes;
    return changes.flatMap((change): ImportChange[] => {
      if ('session' in change) return [];
      // The ephemeral znode may have replaced a znode that was imported.
      return 'znode' in change && change.znode.kind === 'ephemeral' ? [{ deletedPath: change.znode.path }] : [change];
    });
  }

  private includes({ path, kind }: ImportedZnode): boolean {
    return path !== CONFIG_PATH && !(this.dropsSessions && kind === 'ephemeral');
  }
}
