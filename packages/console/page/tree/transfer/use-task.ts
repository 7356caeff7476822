import { useEffect, useRef, useState } from 'preact/hooks';
import { shownError, type Progress, type Task } from './task';

export interface TaskRunner {
  /** Null if no work is running. */
  readonly progress: Progress | null;
  readonly error: unknown;
  /** Runs `work` unless other work is running. */
  readonly run: (work: (task: Task) => Promise<void>) => void;
  readonly stop: () => void;
  readonly clearError: () => void;
}

/** Runs one task at a time, and stops it when the component unmounts. */
export function useTask(): TaskRunner {
  const [progress, setProgress] = useState<Progress | null>(null);
  const [error, setError] = useState<unknown>(null);
  const running = useRef<AbortController | null>(null);
  const stop = (): void => running.current?.abort();
  useEffect(() => stop, []);
  const run = (work: (task: Task) => Promise<void>): void => {
    if (running.current !== null) return;
    running.current = new AbortController();
    const { signal } = running.current;
    setError(null);
    setProgress({ label: 'Reading', done: 0, total: 0 });
    void work({ signal, report: setProgress })
      .catch((failure: unknown) => setError(signal.aborted ? null : shownError(failure)))
      .finally(() => {
        running.current = null;
        setProgress(null);
      });
  };
  return { progress, error, run, stop, clearError: () => setError(null) };
}
