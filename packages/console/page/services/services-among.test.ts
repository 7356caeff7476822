import type { Json } from '@grove/wire';
import { statWith } from '../tree/stat.testkit';
import { registrationOf } from './registration';
import { filterServices, separateQueues, servicesAmong } from './services-among';

const curator =
  '{"name":"a","id":"1","address":"h","port":null,"sslPort":443,"payload":{"z":1},"registrationTimeUTC":1,"serviceType":"STATIC"}';

test.each([
  ['{"host":"a","port":80,"zone":"b"}', 'a:80', [['zone', 'b']]],
  ['{"ip":"::1","port":"80"}', '[::1]:80', []],
  ['{"url":"https://a/","port":80}', 'https://a/', [['port', '80']]],
  [curator, 'h:443', [['payload', '{"z":1}']]],
  [' 10.0.0.7:80\r\n', '10.0.0.7:80', []],
  ['', '', []],
  ['{"host":', '', [['', '{"host":']]],
  ['[1]', '', [['', '[1]']]],
  ['{"host":{"a":1}}', '', [['host', '{"a":1}']]],
  ['{"__proto__":1}', '', [['__proto__', '1']]],
  ['{"id":12345678901234567890}', '', [['id', '12345678901234567890']]],
  [
    '{"a": {"b": [12345678901234567891, "},"]}, "c": 1e400}',
    '',
    [
      ['a', '{"b":[12345678901234567891,"},"]}'],
      ['c', '1e400'],
    ],
  ],
  ['{}', '', []],
  ['\u0000\u0001', '', [['', '2 bytes of data']]],
])('interprets the registration %j', (text, address, metadata) => {
  expect(registrationOf(btoa(text), text.length)).toMatchObject({ address, metadata });
});

test('limits what it keeps of a large or deeply nested registration', () => {
  const texts = ['x'.repeat(1_000_000), 'x'.repeat(60_000), `{"a":${'['.repeat(30_000)}${']'.repeat(30_000)}}`];
  for (const text of texts) expect(JSON.stringify(registrationOf(btoa(text), text.length)).length).toBeLessThan(400);
});

const node = (path: string, stat: Partial<Json.Stat> | null, text = ''): Json.SubtreeNode => ({
  path,
  data: btoa(text),
  noData: false,
  unreadable: stat === null,
  ...(stat !== null && { stat: statWith(stat) }),
});
const ephemeral = (path: string, czxid: number, text = ''): Json.SubtreeNode =>
  node(path, { kind: 'NODE_KIND_EPHEMERAL', czxid: String(czxid) }, text);
const services = servicesAmong('/s', [
  node('/s', { numChildren: 5 }),
  node('/s/idle', {}),
  node('/s/config', { dataLength: 1 }, 'x'),
  node('/s/web10/static', {}, curator),
  ephemeral('/s/web9/instance-0000000002', 9, 'b:80'),
  ephemeral('/s/web9/plain', 3, 'a:80'),
  node('/s/web9/instance-0000000003', null),
  ephemeral('/s/leader/lock-0000000001', 4),
]);

test('groups the instances by service, and ignores locks and other znodes', () => {
  expect(services.map(({ path, instances }) => [path, instances.map(({ address }) => address)])).toEqual([
    ['/s/idle', []],
    ['/s/web9', ['a:80', 'b:80', '']],
    ['/s/web10', ['h:443']],
  ]);
});

test('filters by service or by instance', () => {
  const counts = (search: string): number[] => filterServices(services, search).map(({ instances }) => instances.length);
  expect(['', 'WEB9', ' b:80', 'payload', 'none'].map(counts)).toEqual([[0, 3, 1], [3], [1], [1], []]);
});

test.each([
  ['a waiting worker', ['/s/q/line', '/s/q/line/_c_1-worker'], ['/s/q']],
  ['an item', ['/s/q/delayed', '/s/q/delayed/entry-100-5ms-0000000000'], ['/s/q']],
  ['no items left', ['/s/q/entries', '/s/q/taken', '/s/q/attempts', '/s/q/dead'], ['/s/q']],
  ['services with the names of its znodes', ['/s/line', '/s/line/instance-0000000001', '/s/dead', '/s/dead/a'], []],
])('tells whether a subtree with %s is a queue', (_, paths, queues) => {
  const other = node('/s/web', {});
  const nodes = paths.map((path) => node(path, {}));
  expect(separateQueues([other, ...nodes])).toEqual({ queues, others: queues.length === 0 ? [other, ...nodes] : [other] });
});
