/**
 * Thrown if a backup file is invalid or incomplete, or cannot be created. The message names the file and the problem, and includes the
 * offset of the problem if it is known.
 */
export class BackupError extends Error {
  constructor(
    readonly file: string,
    readonly fault: string,
  ) {
    super(`${file} ${fault}`);
  }
}
