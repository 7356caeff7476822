import { workerScriptPath } from './lazy-worker';

/** The built `backup-program.ts`. It is not part of the replica's bundle, so that a replica never loads the AWS SDK or age. */
export const backupProgramPath = workerScriptPath('backup-program');
