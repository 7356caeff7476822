/** The entry point of the history query process. */
import { runQueryProcess } from './history/run-query-process';

runQueryProcess();
