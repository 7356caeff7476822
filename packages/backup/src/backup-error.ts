/**
 * Thrown if a backup file is invalid, incomplete or cannot be created. The message names the file, the problem and, if known, its offset.
 */
export class BackupError extends Error {
  constructor(
    readonly file: string,
    readonly fault: string,
  ) {
    super(`${file} ${fault}`);
  }
}
