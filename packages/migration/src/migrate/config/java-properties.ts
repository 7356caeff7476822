import { getProperties } from 'properties-file';
import { decodeTextFile, NOT_TEXT } from '@grove/platform/text-file';
import { messageOf, OperatorError } from '../../operator-error';

/** Parses a file in the syntax of java.util.Properties. As in ZooKeeper, keys and values are trimmed. `label` names the file in errors. */
export function parseProperties(bytes: Uint8Array, label: string): Map<string, string> {
  const text = decodeTextFile(bytes);
  if (text === null) throw new OperatorError(`${label} ${NOT_TEXT}`);
  try {
    return new Map(Object.entries(getProperties(text)).map(([key, value]) => [key.trim(), value.trim()]));
  } catch (error) {
    throw new OperatorError(`${label}: ${messageOf(error)}; write a backslash as \\\\`);
  }
}
