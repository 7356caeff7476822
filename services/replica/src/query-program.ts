/** The entry point of the history query process. */
import { runQueryProcess } from './history/run-query-process';
import { startBufferGcTrigger } from './process/buffer-gc-trigger';
import { setUpV8 } from './process/v8-settings';

setUpV8();
startBufferGcTrigger();
runQueryProcess();
