import { parse, type ValueNode } from '@humanwhocodes/momoa';
import { usageError } from '../errors/cli-error';
import { textOfFile } from './text-file';

/** Parses a JSON file. Error messages use `label` to describe the file, and include the position of the syntax error. */
export function parseJsonFile(bytes: Uint8Array, label: string): unknown {
  const text = textOfFile(bytes, label);
  if (text.trim() === '') throw usageError(`${label} is empty`);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw usageError(
      `${label} is not valid JSON: ${syntaxErrorPosition(text) ?? (error instanceof Error ? error.message : String(error))}`,
    );
  }
  refuseDuplicateKeys(parse(text).body, text, label);
  return value;
}

/** Throws if a JSON object has a duplicate key. JSON.parse does not detect duplicates; it silently keeps the last value. */
function refuseDuplicateKeys(node: ValueNode, text: string, label: string): void {
  if (node.type === 'Array') for (const { value } of node.elements) refuseDuplicateKeys(value, text, label);
  if (node.type !== 'Object') return;
  const seen = new Map<string, string>();
  for (const { name, value } of node.members) {
    const key = name.type === 'String' ? name.value : name.name;
    const source = text.slice(value.loc.start.offset, value.loc.end.offset);
    if ((seen.get(key) ?? source) !== source && !/^(?:\/\/|#|_*comment)/i.test(key)) {
      throw usageError(`${label}, line ${name.loc.start.line}: the key ${JSON.stringify(key)} appears twice in one object; remove one`);
    }
    seen.set(key, source);
    refuseDuplicateKeys(value, text, label);
  }
}

/** Returns the line and column of a syntax error, which JSON.parse does not report. */
function syntaxErrorPosition(text: string): string | null {
  try {
    parse(text);
    return null;
  } catch (error) {
    const { line, column } = error as { readonly line?: number; readonly column?: number };
    const shown = text.split(/\r\n|\r|\n/)[(line ?? 0) - 1]?.trim();
    return line === undefined || column === undefined
      ? null
      : `line ${line}, column ${column}${shown ? `, in ${JSON.stringify(shown.slice(0, 60))}` : ''}`;
  }
}
