const tasks = new Set<() => void>();
let timer: NodeJS.Timeout | undefined;

/** Runs a task once per second, until the returned function is called. All tasks share a timer, so an idle process wakes up only once. */
export function everySecond(task: () => void): () => void {
  if (tasks.size === 0) timer = setInterval(() => tasks.forEach((each) => each()), 1_000).unref();
  tasks.add(task);
  return () => {
    tasks.delete(task);
    if (tasks.size === 0) clearInterval(timer);
  };
}
