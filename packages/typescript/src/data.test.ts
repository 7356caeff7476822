import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { ErrorCode, connect, writeOnce, type DataInput, type GroveClient } from './index';
import { bytesOf } from './data';

let server: TestServer;
let client: GroveClient;

beforeAll(async () => {
  server = await TestServer.start();
  client = await connect({ endpoints: [server.endpoint] });
});

afterAll(async () => {
  await client.close();
  await server.stop();
});

const five = Uint8Array.of(0, 1, 2, 3, 4);
const inputs: readonly (readonly [string, DataInput, readonly number[]])[] = [
  ['a string, as UTF-8', 'grün', [0x67, 0x72, 0xc3, 0xbc, 0x6e]],
  ['an empty string', '', []],
  ['a Buffer', Buffer.from('ab'), [97, 98]],
  ['a subarray', five.subarray(1, 3), [1, 2]],
  ['a typed array view', new Uint16Array(Uint8Array.of(9, 9, 1, 2, 3, 4).buffer, 2, 2), [1, 2, 3, 4]],
  ['a DataView', new DataView(five.buffer, 2, 2), [2, 3]],
  ['an ArrayBuffer', Uint8Array.of(7, 8).buffer, [7, 8]],
  ['a SharedArrayBuffer', new SharedArrayBuffer(2), [0, 0]],
];

test.each(inputs)('data may be %s', async (_, data, bytes) => {
  const path = `/${inputs.findIndex((input) => input[1] === data)}`;
  const kind = 'persistent';
  await client.create(path, data);
  expect([...(await client.getData(path)).data]).toEqual(bytes);
  await client.setData(path, Buffer.from('other'));
  await client.setData(path, data);
  expect([...(await client.getData(path)).data]).toEqual(bytes);
  await client.multi([
    { type: 'create', path: `${path}/a`, data, kind, sequential: false },
    { type: 'create', path: `${path}/b`, data: '', kind, sequential: false },
    { type: 'setData', path: `${path}/b`, data, version: null },
  ]);
  expect([...(await client.getData(`${path}/a`)).data]).toEqual(bytes);
  expect([...(await client.getData(`${path}/b`)).data]).toEqual(bytes);
});

test.each([
  [5, 'a number'],
  [{ a: 1 }, 'an object'],
  [[1, 2], 'an array'],
  [undefined, 'undefined'],
  [true, 'a boolean'],
])('every write rejects %p as data with a descriptive error and stores nothing', async (value, name) => {
  const data = value as unknown as DataInput;
  const refused = expect.objectContaining({
    message: expect.stringContaining(`the data of /no is ${name}; pass a string`) as string,
  }) as Error;
  const parts = [{ type: 'create', path: '/no', data, kind: 'persistent', sequential: false }] as const;
  await expect(client.create('/no', data)).rejects.toThrow(TypeError);
  await expect(client.create('/no', data)).rejects.toEqual(refused);
  await expect(client.setData('/no', data)).rejects.toEqual(refused);
  await expect(client.multi(parts)).rejects.toEqual(refused);
  await expect(writeOnce([server.endpoint], parts[0])).rejects.toEqual(refused);
  await expect(writeOnce([server.endpoint], { type: 'multi', parts })).rejects.toEqual(refused);
  await expect(client.addAuth('digest', data as string)).rejects.toThrow(`the credential is ${name}`);
  await expect(client.getData('/no')).rejects.toMatchObject({ code: ErrorCode.NONODE });
});

test('reads distinguish null data from empty data', async () => {
  await client.create('/none', null);
  expect(await client.getData('/none')).toMatchObject({ data: Buffer.alloc(0), noData: true });
  await client.setData('/none', '');
  expect(await client.getData('/none')).not.toHaveProperty('noData');
  await client.setData('/none', null);
  expect(await client.getData('/none')).toMatchObject({ noData: true });
  await client.multi([{ type: 'setData', path: '/none', data: 'x', version: null }]);
  expect(await client.getData('/none')).not.toHaveProperty('noData');
  await client.multi([{ type: 'setData', path: '/none', data: null, version: null }]);
  const { results } = await client.multiRead([{ type: 'getData', path: '/none' }]);
  expect(results[0]?.result).toMatchObject({ noData: true });
});

test('bytes are not copied before they are encoded', () => {
  expect(bytesOf(five, 'it')).toBe(five);
});

describe('memory retained from a large message', () => {
  const heldBytes = (bytes: Uint8Array): number => bytes.buffer.byteLength;
  /** Small buffers are allocated from Node's buffer pool, whose size depends on the Node version. Allow a few extra bytes for alignment. */
  const poolBytesMax = Buffer.poolSize + 64;

  test('is a few kilobytes for each small result of a large frame', async () => {
    await client.create('/small', 'x'.repeat(100));
    for (const { data } of await Promise.all(Array.from({ length: 500 }, () => client.getData('/small')))) {
      expect(String(data)).toBe('x'.repeat(100));
      expect(heldBytes(data)).toBeLessThanOrEqual(8 * 1024);
    }
  });

  test('is bounded for small data, children, pages and multiRead results', async () => {
    await client.create('/large', Buffer.alloc(500_000, 1));
    await client.create('/large/small', 'x');
    const parts = ['/large', '/large/small'].map((path) => ({ type: 'getData', path }) as const);
    const { results } = await client.multiRead(parts);
    const [large, small] = results.map(({ result }) => (result?.type === 'getData' ? result.data : Buffer.alloc(0)));
    expect([large?.length, small?.toString()]).toEqual([500_000, 'x']);
    expect(heldBytes(small ?? five)).toBeLessThanOrEqual(poolBytesMax);
    const reads = await Promise.all(['/large', '/large/small'].map((path) => client.getData(path)));
    expect(heldBytes(reads[1]?.data ?? five)).toBeLessThanOrEqual(poolBytesMax);
    // If the data makes up most of the response message, the client returns a view of the message instead of a copy.
    expect(heldBytes(reads[0]?.data ?? five)).toBeGreaterThan(500_000);
    await client.create('/large/other', Buffer.alloc(400_000, 2));
    for await (const page of client.getChildrenPages('/large', { withData: true })) {
      const child = page.children.find(({ name }) => name === 'small');
      expect(Buffer.isBuffer(child?.data)).toBe(true);
      expect(heldBytes(child?.data ?? five)).toBeLessThanOrEqual(poolBytesMax);
    }
  });
});
