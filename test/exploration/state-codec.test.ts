import { StateCodec, deepFreeze } from './state-codec';

class Sample {
  readonly peers = new Map([[1, { match: -Infinity }]]);
  readonly granted = new Set([2]);
  readonly blocks = [deepFreeze({ term: 1, bytes: Uint8Array.of(1) })];
  readonly alias = this.peers.get(1);
}

describe('the state codec', () => {
  const codec = new StateCodec(new Set());

  it('rebuilds an equal, independent graph with the same classes and shared references', () => {
    const original = new Sample();
    const copy = codec.decode(codec.encode(original)) as Sample;
    expect(copy).toStrictEqual(original);
    expect(copy.alias).not.toBe(original.alias);
    expect(copy.alias).toBe(copy.peers.get(1));
    expect(codec.encode(copy)).toBe(codec.encode(new Sample()));
  });

  it.each<[string, (sample: Sample) => unknown]>([
    ['a new field', (sample) => Object.assign(sample, { added: 0 })],
    ['a value in a map', (sample) => Object.assign(sample.alias ?? {}, { match: 0 })],
    ['a member of a set', (sample) => sample.granted.add(3)],
    ['a byte of a constant', (sample) => (sample.blocks[0] = deepFreeze({ term: 1, bytes: Uint8Array.of(2) }))],
  ])('distinguishes states by %s', (_, change) => {
    const changed = new Sample();
    change(changed);
    expect(codec.encode(changed)).not.toBe(codec.encode(new Sample()));
  });

  it.each([
    ['a closure', () => 1],
    ['a WeakMap', new WeakMap()],
    ['a symbol property', { [Symbol('hidden')]: 1 }],
    ['a frozen object with mutable content', Object.freeze({ list: [] })],
  ])('refuses %s, whose state it could miss', (_, field) => {
    expect(() => codec.encode({ field })).toThrow(/^cannot /);
  });
});
