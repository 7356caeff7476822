/** The entry point of `grove-replica recover`. */
import { ignoredVariables } from '@grove/wire/dist/encoding/environment-variables';
import { startBufferGcTrigger } from './process/buffer-gc-trigger';
import { setUpV8 } from './process/v8-settings';
import { runRecovery } from './recovery/run-recovery';

setUpV8();
startBufferGcTrigger();
for (const { message } of ignoredVariables(process.env, 'grove-replica')) process.stderr.write(`grove-replica recover: ${message}\n`);
runRecovery(process.argv.slice(3));
