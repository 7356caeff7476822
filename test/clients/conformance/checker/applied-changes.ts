import type { AppliedChange } from './history';

/** A change, with the zxid of the next change to the same znode. */
export interface IndexedChange extends AppliedChange {
  replacedAtZxid: number;
}

/** The changes that the cluster has applied, in order. */
export class AppliedChanges {
  private readonly byValue = new Map<string, IndexedChange[]>();

  constructor(readonly all: readonly AppliedChange[]) {
    const latest = new Map<string, IndexedChange>();
    for (const change of all) {
      const indexed = { ...change, replacedAtZxid: Infinity };
      const previous = latest.get(change.path);
      if (previous !== undefined) previous.replacedAtZxid = change.zxid;
      latest.set(change.path, indexed);
      this.byValue.set(change.data, [...this.withValue(change.data), indexed]);
    }
  }

  withValue(data: string): readonly IndexedChange[] {
    return this.byValue.get(data) ?? [];
  }

  find(path: string, data: string | null): IndexedChange | undefined {
    return data === null ? undefined : this.withValue(data).find((change) => change.path === path);
  }
}
