export interface Progress {
  readonly label: string;
  readonly done: number;
  /** 0 if it is unknown. */
  readonly total: number;
}

/** The means by which long work reports its progress and is stopped. */
export interface Task {
  readonly signal: AbortSignal;
  readonly report: (progress: Progress) => void;
}

/** The browser's six connections to the console also serve the tree's watch and the polls. */
const requestsAtOnce = 4;

/** Calls `work` for each item, a few at a time, and reports the progress. After a failure, it waits for the calls that have started. */
export async function forEachParallel<T>(task: Task, label: string, items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const queue = items.values();
  const failures: unknown[] = [];
  let done = 0;
  const drain = async (): Promise<void> => {
    for (const item of queue) {
      if (failures.length > 0) return;
      task.signal.throwIfAborted();
      await work(item);
      done += 1;
      task.report({ label, done, total: items.length });
    }
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, () => drain().catch((error: unknown) => failures.push(error))));
  if (failures.length > 0) throw failures[0];
}
