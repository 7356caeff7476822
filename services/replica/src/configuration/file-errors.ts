/** Explains file system errors to an operator. */
import { existsSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, isAbsolute, resolve } from 'node:path';
import { ConfigurationError } from './configuration-error';

/** Returns the error for a file that a setting names. Never quotes a value that is a file's content instead of its path. */
export function unreadableFileError(flag: string, file: string, error: unknown): ConfigurationError {
  if (error instanceof ConfigurationError) return error;
  if (/-----BEGIN|^\s*\{|^LS0tLS1CRUdJT/.test(file))
    return new ConfigurationError(`${flag} must be the path of a file, not its content. Save the content in a file.`);
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  return new ConfigurationError(`${flag}: '${file}' cannot be read (${code}). ${readRemedy(code, file)}.`);
}

export function readRemedy(code: string, file: string): string {
  if (code === 'EISDIR') return 'It is a directory; name the file in it';
  if (code === 'EACCES') return `${ownershipOf(nearestExisting(file))}. Give that user access with chown or chmod`;
  if (code !== 'ENOENT' && code !== 'ENOTDIR') return "It must be a file that the replica's user can read";
  if (/^~|\$/.test(file)) return 'Only a shell expands ~ and variables; write the full path';
  return `${isAbsolute(file) ? 'The file' : resolve(file)} does not exist; correct the path`;
}

/** Returns the cause and the remedy of a failure to write `path`, which is `root` or below it. `root` is the value of `flag`. */
export function writeRemedy(message: string, path: string, flag: string, root: string): string | null {
  const existing = nearestExisting(path);
  if (/EACCES|EPERM|Permission denied|Operation not permitted/.test(message)) {
    const uid = process.getuid?.() ?? 0;
    const fix = existsSync(root) ? `chown -R ${uid} ${root} && chmod -R u+rwX ${root}` : `install -d -o ${uid} ${root}`;
    return `${flag} is not writable. ${ownershipOf(existing)}. If that directory is for Grove alone, run \`${fix}\` as root; otherwise choose another ${flag}`;
  }
  if (/EROFS|Read-only file system/.test(message))
    return `${flag} ${root} is on a read-only file system. Mount it read-write (with systemd, add it to ReadWritePaths), or choose another ${flag}`;
  if (/ENOSPC|EDQUOT|No space left|quota exceeded/.test(message))
    return `the disk or quota of ${flag} ${root} is full. Free some space or enlarge the disk; do not delete the replica's files`;
  if (/EEXIST|ENOTDIR|Not a directory/.test(message)) return `${existing} is a file, but ${flag} needs a directory there. Correct ${flag}`;
  if (message.includes('EISDIR')) return `${path} is a directory, but ${flag} needs a file there. Correct ${flag}`;
  if (message.includes('ENOENT') && !existsSync(root))
    return `the directory ${root} of ${flag} does not exist, or is a broken link. Create or mount it, or correct ${flag}`;
  return null;
}

/** Returns the path itself, or its nearest ancestor that this process can see. */
function nearestExisting(path: string): string {
  const absolute = resolve(path);
  return existsSync(absolute) || dirname(absolute) === absolute ? absolute : nearestExisting(dirname(absolute));
}

function ownershipOf(path: string): string {
  const { uid = 0, mode = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return `${path} belongs to ${userText(uid)} with mode ${(mode & 0o777).toString(8)}, and this process runs as ${userText(process.getuid?.() ?? 0)}`;
}

function userText(uid: number): string {
  try {
    return uid === 0 ? 'root' : uid === userInfo().uid ? `${userInfo().username} (uid ${uid})` : `uid ${uid}`;
  } catch {
    // A container's user may have no entry in /etc/passwd.
    return `uid ${uid}`;
  }
}
