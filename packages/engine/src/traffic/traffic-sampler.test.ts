import { encodeOperation, type Operation } from '@grove/wire';
import { TrafficSampler } from './traffic-sampler';

let nowMs = 0;
let shares: TrafficSampler;

beforeEach(() => {
  nowMs = 1_000;
  shares = new TrafficSampler({ nowMs: () => nowMs });
});

const numberOf = { getData: 33, setData: 18, multi: 19, addAuth: 24 } as const;

function countRequest(operation: Extract<Operation, { readonly type: keyof typeof numberOf }>, address: string, sessionId = 7): void {
  const bytes = encodeOperation(operation);
  shares.count(numberOf[operation.type], bytes, 0, bytes.length, sessionId, { identities: [], address });
}

const read = (path: string, address = 'a:1'): void => countRequest({ type: 'getData', path, watch: false }, address);
const data = new Uint8Array(10);

test('counts every request by client and path at a low request rate', () => {
  for (let n = 0; n < 3; n++) {
    nowMs += 50;
    read('/one');
  }
  countRequest({ type: 'setData', path: '/two', data, version: null }, 'b:2', 8);
  countRequest({ type: 'multi', parts: [{ type: 'setData', path: '/two', data, version: null }] }, 'b:2', 9);
  const { clients, paths, total, periodMs } = shares.report(0);
  expect(clients.map(({ name, reads, writes, sessionIds }) => [name, reads, writes, sessionIds])).toEqual([
    ['a:1', 3, 0, [7]],
    ['b:2', 0, 2, [8, 9]],
  ]);
  expect(paths.map(({ name, reads, writes, error }) => [name, reads, writes, error])).toEqual([
    ['/one', 3, 0, 0],
    ['/two', 0, 2, 0],
  ]);
  expect([total.reads, total.writes, periodMs]).toEqual([3, 2, 150]);
});

test('does not report a credential as a path', () => {
  countRequest({ type: 'addAuth', credential: { scheme: 'digest', credential: Buffer.from('user:secret') } }, 'a:1');
  expect(shares.report(0).paths).toEqual([]);
});

test('estimates heavy traffic accurately from a sample', () => {
  // 200,000 requests per second: a tenth for /hot, the rest spread over 20,000 other paths.
  for (let n = 0; n < 300_000; n++) {
    nowMs += 0.005;
    read(n % 10 === 0 ? '/hot' : `/cold-${n % 19_997}`, n % 4 === 0 ? 'loud:1' : `quiet-${n % 300}:1`);
  }
  const { clients, paths, total } = shares.report(5);
  expect(Math.abs(total.reads - 300_000)).toBeLessThan(10_000);
  expect(paths[0]?.name).toBe('/hot');
  expect(Math.abs((paths[0]?.reads ?? 0) - 30_000)).toBeLessThan(8_000);
  expect(clients[0]?.name).toBe('loud:1');
  expect(Math.abs((clients[0]?.reads ?? 0) - 75_000)).toBeLessThan(12_000);
  expect(clients).toHaveLength(5);
});

test('drops old traffic from the report', () => {
  read('/old');
  nowMs += 40_000;
  read('/new');
  expect(shares.report(0).paths.map(({ name }) => name)).toEqual(['/old', '/new']);
  nowMs += 40_000;
  expect(shares.report(0).paths.map(({ name }) => name)).toEqual(['/new']);
  nowMs += 100_000;
  expect(shares.report(0).total.reads).toBe(0);
});
