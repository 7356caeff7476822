/** The entry point of `grove-replica recover`. */
import { runRecovery } from './recovery/run-recovery';

runRecovery(process.argv.slice(3));
