import { hostname } from 'node:os';
import { basename, isAbsolute } from 'node:path';
import { CLIENT_NAME_CHARS_MAX, encodeUtf8 } from '@grove/wire';

/** These limits leave room for the process ID in a default name. */
const HOST_CHARS_MAX = 64;
const PROGRAM_CHARS_MAX = 48;

/** Returns the value of the `grove-client-name` header. Without a name, it is `HOST/PROGRAM[PID]`. */
export function clientNameHeader(name?: string): string {
  const text = name || `${shorten(host(), HOST_CHARS_MAX)}/${shorten(program(), PROGRAM_CHARS_MAX)}[${process.pid}]`;
  const bytes = String.fromCharCode(...encodeUtf8(shorten(text, CLIENT_NAME_CHARS_MAX)));
  return bytes.replace(/[^!-$&-~]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

function shorten(text: string, codePoints: number): string {
  return Array.from(text).slice(0, codePoints).join('');
}

function host(): string {
  try {
    return hostname();
  } catch {
    return 'unknown';
  }
}

/** Returns the file name of the script. If there is no script, as with `node -e`, `argv[1]` is an argument and may be a secret. */
function program(): string {
  const script = process.argv[1] ?? '';
  const isInline = process.execArgv.some((option) => /^(-e|-p|-pe|--eval|--print)(=|$)/.test(option));
  return basename(isAbsolute(script) && !isInline ? script : process.execPath);
}
