import type { Block, BlockSealer, BlockType, ClusterConfig, LogPosition } from '../types';

/**
 * Encodes log blocks for tests, with a simple cumulative checksum that depends on all earlier blocks. A block is a 16-byte header followed
 * by the body.
 */
export const testSealer: BlockSealer = {
  seal(prev: LogPosition, term: number, type: BlockType, count: number, body: Uint8Array): Block {
    let chain = mix(mix(mix(prev.chain, prev.index), term), type.length * 1000 + count);
    for (const byte of body) chain = mix(chain, byte);
    const bytes = new Uint8Array(16 + body.length);
    bytes.set(body, 16);
    return { type, term, firstIndex: prev.index + 1, lastIndex: prev.index + count, chain, bytes };
  },
  encodeConfig(config: ClusterConfig): Uint8Array {
    return textBytes(JSON.stringify(config));
  },
};

function mix(hash: number, value: number): number {
  return Math.imul(hash ^ (value + 0x9e3779b9), 0x01000193) >>> 0;
}

export function textBytes(text: string): Uint8Array {
  return Uint8Array.from(text, (letter) => letter.charCodeAt(0) & 255);
}

/** Returns the body of a `testSealer` block as text, up to 64 KiB of it. */
export function bodyText(block: Block): string {
  return String.fromCharCode(...block.bytes.subarray(16, 16 + 65_536));
}
