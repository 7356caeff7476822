/** Runs the shipper if a replica starts this file as a child process. `grove-replica recover` loads it as a module instead. */
import { runShipper } from './backup/run-shipper';

export { BackupReader, readState } from '@grove/backup/continuous';

if (require.main === module) runShipper();
