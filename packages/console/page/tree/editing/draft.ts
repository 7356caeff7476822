import { fromHex, gunzip, gzip, isGzip, toHex, type Bytes } from '../bytes';
import { byteOrderMark, textOf } from '../data-display';
import { formatOneLineJson, isJson } from '../format-json';
import { withLayoutOf } from './json-layout';

/** An editable form of znode data that preserves unedited content byte for byte. */
export interface Draft {
  readonly form: 'text' | 'hex';
  readonly text: string;
  /** The data before the edit, in the same form as `text` but not formatted. */
  readonly original: string;
  /** For JSON that is stored on one line and edited formatted: whether it is saved on one line again. Null for other data. */
  readonly savesOneLine: boolean | null;
  /** The line ending of the original data. It is recorded because the editor converts all line endings to LF. */
  readonly lineEnd: '\n' | '\r\n';
  readonly hasByteOrderMark: boolean;
  /** True if the original data was gzip-compressed, so the edited data must be compressed when it is saved. */
  readonly isGzip: boolean;
  /** True if the data is text that is edited as hex, because the editor could not preserve its line endings. */
  readonly hasMixedLineEnds: boolean;
}

export async function draftOf(bytes: Bytes): Promise<Draft> {
  const unpacked = isGzip(bytes) ? await gunzip(bytes) : null;
  const plain = unpacked ?? bytes;
  const text = textOf(plain);
  const lineEnd = text?.includes('\r\n') === true ? '\r\n' : '\n';
  const normalized = text?.replaceAll(lineEnd, '\n') ?? '';
  const isText = text !== null && !normalized.includes('\r') && normalized.replaceAll('\n', lineEnd) === text;
  const hasByteOrderMark = isText && normalized.startsWith(byteOrderMark);
  const original = isText ? normalized.slice(Number(hasByteOrderMark)) : toHex(plain);
  const formatted = (isText ? formatOneLineJson(original) : null) ?? original;
  return {
    form: isText ? 'text' : 'hex',
    text: formatted,
    original,
    savesOneLine: formatted === original ? null : true,
    lineEnd,
    hasByteOrderMark,
    isGzip: unpacked !== null,
    hasMixedLineEnds: text !== null && !isText,
  };
}

/** Returns true if saving the draft would store the content that it was made from. */
export function isUnedited(draft: Draft): boolean {
  if (draft.form === 'text') return savedTextOf(draft) === draft.original;
  const bytes = fromHex(draft.text);
  return bytes !== null && toHex(bytes) === draft.original;
}

/** Encodes a draft. Returns null if a hex draft is not valid hex. */
export async function bytesOf(draft: Draft): Promise<Bytes | null> {
  const { form, text, lineEnd, hasByteOrderMark } = draft;
  const prefix = hasByteOrderMark ? byteOrderMark : '';
  const plain = form === 'hex' ? fromHex(text) : new TextEncoder().encode(prefix + savedTextOf(draft).replaceAll('\n', lineEnd));
  return plain !== null && draft.isGzip ? gzip(plain) : plain;
}

/** Describes how the saved bytes differ from the text in the editor. */
export function encodingNotesOf({ form, lineEnd, hasByteOrderMark, isGzip, hasMixedLineEnds }: Draft): readonly string[] {
  return [
    hasMixedLineEnds && 'Edited as hex to preserve its mixed or CR line endings.',
    form === 'text' && lineEnd === '\r\n' && 'Saved with CRLF line endings.',
    hasByteOrderMark && 'Saved with its byte order mark.',
    isGzip && 'Compressed with gzip again when saved.',
  ].filter((note) => note !== false);
}

/** Invalid JSON is saved as shown, because its whitespace cannot be told from its content. */
function savedTextOf({ text, original, savesOneLine }: Draft): string {
  return savesOneLine === true && isJson(text) ? withLayoutOf(original, text) : text;
}
