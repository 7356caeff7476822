import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OperatorError, messageOf } from '../operator-error';

/** Keeps the temporary credential of an unfinished copy for the next run. `target` is a `CopySide.location`. */
export interface CredentialStore {
  load(target: string): string | null;
  save(target: string, credential: string): void;
  remove(target: string): void;
}

/** Stores each credential in a file that only the user can read. */
export function credentialFiles(directory: string): CredentialStore {
  const fileOf = (target: string): string => join(directory, `copy-${createHash('sha256').update(target).digest('hex').slice(0, 16)}`);
  return {
    load: (target) => {
      try {
        return /^[\w-]+:\w+$/.exec(readFileSync(fileOf(target), 'utf8').trim())?.[0] ?? null;
      } catch {
        return null;
      }
    },
    save: (target, credential) => {
      try {
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        writeFileSync(fileOf(target), `${credential}\n`, { mode: 0o600, flush: true });
      } catch (error) {
        throw new OperatorError(
          `cannot save the copy's temporary credential (${messageOf(error)}); set XDG_STATE_HOME to a writable directory`,
        );
      }
    },
    remove: (target) => {
      try {
        rmSync(fileOf(target));
      } catch {
        // The file was never saved. If it was and remains, its credential no longer grants anything.
      }
    },
  };
}
