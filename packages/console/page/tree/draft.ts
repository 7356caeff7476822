import { fromHex, gunzip, gzip, isGzip, toHex, type Bytes } from './bytes';
import { textOf } from './data-display';

/** An editable form of znode data that preserves unedited content byte for byte. */
export interface Draft {
  readonly form: 'text' | 'hex';
  readonly text: string;
  /** The line ending of the original data. It is recorded because a textarea converts all line endings to LF. */
  readonly lineEnd: '\n' | '\r\n';
  /** True if the original data was gzip-compressed, so the edited data must be compressed when it is saved. */
  readonly isGzip: boolean;
}

export async function draftOf(bytes: Bytes): Promise<Draft> {
  const unpacked = isGzip(bytes) ? await gunzip(bytes) : null;
  const plain = unpacked ?? bytes;
  const text = textOf(plain);
  const lineEnd = text?.includes('\r\n') === true ? '\r\n' : '\n';
  const edited = text?.replaceAll(lineEnd, '\n') ?? '';
  const isText = text !== null && !edited.includes('\r') && edited.replaceAll('\n', lineEnd) === text;
  return { form: isText ? 'text' : 'hex', text: isText ? edited : toHex(plain), lineEnd, isGzip: unpacked !== null };
}

/** Encodes a draft. Returns null if a hex draft is not valid hex. */
export async function bytesOf(draft: Draft): Promise<Bytes | null> {
  const { form, text, lineEnd } = draft;
  const plain = form === 'hex' ? fromHex(text) : new TextEncoder().encode(text.replaceAll('\n', lineEnd));
  return plain !== null && draft.isGzip ? gzip(plain) : plain;
}
