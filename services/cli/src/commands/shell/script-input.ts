import { fstatSync, readFileSync } from 'node:fs';
import { TextDecoder } from 'node:util';
import { NOT_TEXT, textEncodingOf } from '@grove/platform/text-file';
import { usageError } from '../../errors/cli-error';

/** Returns the text of standard input. A file is decoded at once, so that invalid bytes stop a script before its first command. */
export function readScript(): AsyncGenerator<string> {
  return decodeScript(fstatSync(0).isFile() ? [readFileSync(0)] : process.stdin);
}

/** Decodes a script as it arrives, by the rules of `decodeTextFile`. Throws instead of yielding any part of an invalid chunk. */
export async function* decodeScript(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<string> {
  let pending = Buffer.alloc(0);
  let decoder: TextDecoder | undefined;
  const decode = (stream: boolean): string => {
    decoder ??= new TextDecoder(textEncodingOf(pending), { fatal: true });
    try {
      const text = decoder.decode(pending, { stream });
      pending = Buffer.alloc(0);
      if (!text.includes('\0')) return text;
    } catch {
      // Reported below.
    }
    throw usageError(`the script ${NOT_TEXT}`);
  };
  for await (const chunk of source) {
    pending = Buffer.concat([pending, chunk]);
    // The first two bytes determine the encoding.
    if (decoder !== undefined || pending.length >= 2) yield decode(true);
  }
  yield decode(false);
}
