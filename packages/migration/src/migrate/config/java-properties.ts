import { textEncodingOf } from '@grove/client';
import { OperatorError } from '../../operator-error';

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };
/** A key ends at the first unescaped space, colon or equals sign. */
const ENTRY = /^((?:[^\\ \t\f:=]|\\.)*)[ \t\f]*[:=]?(.*)$/s;

/**
 * Parses a file in the syntax of java.util.Properties. As in ZooKeeper, keys and values are trimmed, and the last of several entries with
 * the same key wins. `label` names the file in errors.
 */
export function parseProperties(bytes: Uint8Array, label: string): Map<string, string> {
  const properties = new Map<string, string>();
  const lines = decode(bytes).split(/\r\n?|\n/);
  for (let at = 0; at < lines.length; at++) {
    const location = `${label}, line ${at + 1}`;
    let line = (lines[at] ?? '').trimStart();
    if (line === '' || line.startsWith('#') || line.startsWith('!')) continue;
    let entry = '';
    for (; isContinued(line); line = (lines[++at] ?? '').trimStart()) entry += line.slice(0, -1);
    const [, key = '', value = ''] = ENTRY.exec(entry + line) ?? [];
    properties.set(unescaped(key, location).trim(), unescaped(value, location).trim());
  }
  return properties;
}

/** Falls back to ISO 8859-1, which is the encoding that Java assumes. */
function decode(bytes: Uint8Array): string {
  try {
    return new TextDecoder(textEncodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    return Buffer.from(bytes).toString('latin1');
  }
}

function isContinued(line: string): boolean {
  let backslashes = 0;
  while (line[line.length - 1 - backslashes] === '\\') backslashes += 1;
  return backslashes % 2 === 1;
}

function unescaped(text: string, location: string): string {
  return text.replace(/\\(u[0-9a-fA-F]{4}|.)/gs, (_, escape: string) => {
    if (escape === 'u') throw new OperatorError(`${location}: \\u must be followed by four hexadecimal digits; write a backslash as \\\\`);
    return escape.length > 1 ? String.fromCharCode(parseInt(escape.slice(1), 16)) : (ESCAPES[escape] ?? escape);
  });
}
