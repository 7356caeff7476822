import { runEvery } from '../process/poll-timer';
import type { ExpectedFiles } from './expected-files';

const REMEDY =
  'if the files were moved, put them back and restart. Otherwise, restart with an empty data directory to resynchronize from the other replicas, or restore a backup if there are none';

/** Checks the data directory periodically, until it has reported a loss or the returned function is called. */
export function monitorDataDirectory(files: Pick<ExpectedFiles, 'findLoss'>, onLoss: (error: Error) => void): () => void {
  let state: 'idle' | 'checking' | 'stopped' = 'idle';
  const stop = (): void => {
    state = 'stopped';
    stopPolling();
  };
  const onChecked = (loss: string | null): void => {
    if (state === 'stopped') return;
    state = 'idle';
    if (loss === null) return;
    stop();
    onLoss(new Error(`${loss} while the replica was running, so further writes would be lost; ${REMEDY}`));
  };
  const check = (): void => {
    if (state !== 'idle') return;
    state = 'checking';
    void files.findLoss().then(onChecked);
  };
  const stopPolling = runEvery(1_000, check, 5_000);
  return stop;
}
