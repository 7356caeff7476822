/** The entry point of `grove-replica recover`. */
import { startBufferGcTrigger } from './process/buffer-gc-trigger';
import { setUpV8 } from './process/v8-settings';
import { runRecovery } from './recovery/run-recovery';

setUpV8();
startBufferGcTrigger();
runRecovery(process.argv.slice(3));
