import { TextDecoder } from 'node:util';
import { textEncodingOf } from '@grove/wire/dist/encoding/text-file';

/** Decodes a script as it arrives, by the rules of `decodeTextFile`. */
export class ScriptInput {
  private hasInvalidBytes = false;

  async *decode(source: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
    let pending = Buffer.alloc(0);
    let decoder: TextDecoder['decode'] | undefined;
    for await (const chunk of source) {
      pending = Buffer.concat([pending, chunk]);
      // The first two bytes determine the encoding.
      if (decoder === undefined && pending.length < 2) continue;
      decoder ??= this.decoderFor(pending);
      yield decoder(pending, { stream: true });
      pending = Buffer.alloc(0);
    }
    yield (decoder ?? this.decoderFor(pending))(pending, { stream: false });
  }

  /** Returns true if `text` contains a NUL character, or a replacement character for invalid bytes. */
  isCorrupted(text: string): boolean {
    return text.includes('\0') || (this.hasInvalidBytes && text.includes('\ufffd'));
  }

  private decoderFor(start: Uint8Array): TextDecoder['decode'] {
    const lenient = new TextDecoder(textEncodingOf(start));
    const strict = new TextDecoder(lenient.encoding, { fatal: true });
    return (bytes, options) => {
      try {
        strict.decode(bytes, options);
      } catch {
        this.hasInvalidBytes = true;
      }
      return lenient.decode(bytes, options);
    };
  }
}
