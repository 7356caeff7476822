import { GuardedStorage } from './guarded-storage';

/** Guards a storage that lists in no particular order and cannot start after a name. The time limit applies to each page. */
export class SortingStorage extends GuardedStorage {
  override async *list(directory: string, after = ''): AsyncGenerator<string> {
    const names = new Set<string>();
    // Copy each name, because a substring keeps its whole page in memory.
    for await (const name of super.list(directory)) if (name > after) names.add(Buffer.from(name).toString());
    yield* [...names].sort();
  }
}
