import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { cleanSetting } from '@grove/platform/setting-text';
import { NOT_TEXT, decodeTextFile } from '@grove/platform/text-file';
import type { AuthOptions, PasswordSource, TokenSource } from './client-options';

/** Reads the credentials that the GROVE_* variables and the CLI's options name. `setting` is the variable or option to name in errors. */

export type TextAuth = AuthOptions | ((TokenSource | PasswordSource) & { readonly credential: () => string });

/** Parses `scheme:credential`, such as `digest:user:password`. Error messages never include the credential. */
export function parseAuth(text: string, setting: string): AuthOptions {
  // A password can end with a space or a quote, so the text is cleaned only if something precedes the scheme.
  const [, scheme, credential] = /^([a-z0-9]+):(.+)$/s.exec(/^\w/.test(text) ? text : cleanSetting(text)) ?? [];
  const fileSetting = setting.startsWith('--') ? '--auth-file' : 'GROVE_AUTH_FILE';
  const hint = `. GROVE_AUTH separates credentials with spaces, so use ${fileSetting} for a password that contains spaces`;
  if (scheme === undefined || credential === undefined)
    throw new TypeError(`${setting} requires SCHEME:CREDENTIAL (for example digest:USER:PASSWORD)${/[-_]file/i.test(setting) ? '' : hint}`);
  if ((scheme === 'digest' || scheme === 'password') && !/^[^:]+:/.test(credential))
    throw new TypeError(`${setting} ${scheme}: must be followed by USER:PASSWORD`);
  return { scheme, credential };
}

/** Returns a function that reads a text file, also after the working directory has changed. */
function readerOf(file: string, setting: string): () => string {
  const path = resolve(file);
  return () => {
    let text: string | null;
    try {
      text = decodeTextFile(readFileSync(path));
    } catch (cause) {
      throw new Error(`${setting}: ${(cause as Error).message}`, { cause });
    }
    if (text === null) throw new Error(`${setting}: ${file} ${NOT_TEXT}`);
    return text;
  };
}

/** The file is reread whenever a token is needed, so that tokens can be rotated. It is also read now, to report a bad path early. */
export function tokenOfFile(file: string | undefined, setting: string): TextAuth[] {
  if (file === undefined) return [];
  const read = readerOf(file, setting);
  const credential = (): string => cleanSetting(read());
  if (credential() === '') throw new Error(`${setting}: ${file} is empty`);
  return [{ scheme: 'bearer', credential }];
}

/** Reads one credential per line. Blank lines and whitespace around a line are ignored. */
export function readAuthFile(file: string, setting: string, read = readerOf(file, setting)): AuthOptions[] {
  const lines = read().split(/\r\n?|\n/);
  const auth = lines.flatMap((line, at) => (line.trim() === '' ? [] : [parseAuth(line.trim(), `${setting}: ${file}, line ${at + 1}`)]));
  if (auth.length === 0) throw new Error(`${setting}: ${file} is empty; write one SCHEME:CREDENTIAL per line`);
  return auth;
}

/**
 * Returns a function that reads the credentials of a file, so that a running program picks up new ones. While the file is missing
 * or malformed, as during its replacement, the previous content applies. A pipe can be read only once.
 */
export function authOfFile(file: string | undefined, setting: string, warn: (message: string) => void): () => readonly TextAuth[] {
  if (file === undefined) return () => [];
  const readText = readerOf(file, setting);
  let lastValid = readAuthFile(file, setting, readText);
  if (!statSync(file).isFile()) return () => lastValid;
  let lastProblem = '';
  const read = (): readonly AuthOptions[] => {
    try {
      lastValid = readAuthFile(file, setting, readText);
      lastProblem = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastProblem) warn(`grove: ${message}; using the file's last valid content`);
      lastProblem = message;
    }
    return lastValid;
  };
  // A session asks each of its credentials for the current value, to renew a token or to open a watch stream.
  const renewable = (entry: AuthOptions, at: number, entries: readonly AuthOptions[]): TextAuth => {
    const { scheme } = entry;
    if (scheme !== 'password' && scheme !== 'digest' && scheme !== 'bearer') return entry;
    const position = entries.slice(0, at).filter((other) => other.scheme === scheme).length;
    const credential = (): string => String((read().filter((other) => other.scheme === scheme)[position] ?? entry).credential);
    return { scheme, credential } as TextAuth;
  };
  return () => read().map(renewable);
}
