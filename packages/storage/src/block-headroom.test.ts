import { EntryGroupBuilder, EntryKind, encodeAppend, encodeBlockBody } from '@grove/wire';
import { LOG_ORIGIN, blockCodec } from './block-codec';

const LARGEST = Number.MAX_SAFE_INTEGER;

function group(): Uint8Array {
  const builder = new EntryGroupBuilder();
  const entry = { kind: EntryKind.command, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
  builder.add(entry, new Uint8Array(9_000).fill(7), 0, 9_000);
  return builder.take(9, LARGEST, LARGEST - 1);
}

const body = (): Uint8Array => encodeBlockBody(1_000, [group()]);
const seal = (payload: Uint8Array, term: number): Uint8Array => blockCodec.seal(LOG_ORIGIN, term, 'entries', 1, payload).bytes;
const forward = (payload: Uint8Array, term: number): Uint8Array => encodeAppend({ type: 'forward', term, group: payload });
const append = (block: Uint8Array, term: number): Uint8Array =>
  encodeAppend({
    type: 'append',
    term,
    prevIndex: term,
    prevTerm: term,
    prevChain: 1,
    commitIndex: term,
    announcedIndex: term,
    blocks: [block],
  });

test.each([
  ['a forward message', group, forward],
  ['a block', body, seal],
  ['an append message', () => seal(body(), 1), append],
])('%s shares the memory of a large payload, and a second encoding leaves it intact', (_, payloadOf, encode) => {
  const payload = payloadOf();
  const copy = payload.slice();
  const first = encode(payload, LARGEST);
  const second = encode(payload, 2);
  expect(first.buffer).toBe(payload.buffer);
  expect(first).toEqual(encode(copy, LARGEST));
  expect(second).toEqual(encode(copy, 2));
  expect(payload).toEqual(copy);
});
