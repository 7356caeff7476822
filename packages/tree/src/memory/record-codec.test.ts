import { RecordReader, RecordWriter } from './record-codec';

const EDGES = Array.from({ length: 53 }, (_, bits) => [2 ** bits - 1, 2 ** bits, Math.floor(2 ** bits * 1.37)]).flat();

function written(numbers: readonly number[]): Uint8Array {
  const writer = new RecordWriter(16);
  for (const number of numbers) writer.varint(number);
  return writer.take();
}

test('bulk reading round-trips varints of every length, up to the last byte', () => {
  for (const edge of EDGES) {
    const numbers = [edge, 0, edge, 300, Number.MAX_SAFE_INTEGER, edge];
    const reader = new RecordReader(written(numbers));
    const read = new Float64Array(numbers.length + 2);
    reader.varints(read, 1, numbers.length + 1);
    expect([...read]).toEqual([0, ...numbers, 0]);
    expect(reader.atEnd).toBe(true);
  }
});

test('truncated varints are rejected', () => {
  const bytes = written([2 ** 40, 2 ** 20, 2 ** 40]);
  for (let length = 0; length < bytes.length; length++) {
    expect(() => new RecordReader(bytes.subarray(0, length)).varints(new Float64Array(3), 0, 3)).toThrow('ends inside');
  }
});
