import { textOf } from './piece';
import { narrowStatus, wideStatus, type StatusRow } from './status-tables';
import { renderTable, type Table } from './table';

const CLUSTER_ID = '0b6f3f0e-6a0c-4a57-9f0b-3a1d5c7e9b21';

const local: StatusRow = {
  endpoint: '127.0.0.1:7411',
  via: null,
  replica: 1,
  role: 'leader',
  term: 3,
  leader: 1,
  commitIndex: 42,
  appliedIndex: 41,
  digest: '00112233aabbccdd',
  digestZxid: 40,
  historyFirstZxid: 0,
  znodes: 5,
  watches: 6,
  sessions: 7,
  connections: 8,
  version: '0.4.0',
  pid: 100,
  featureLevel: 4,
  clusterId: CLUSTER_ID,
};

const pod: StatusRow = {
  ...local,
  replica: 2,
  role: 'candidate',
  endpoint: 'coordination-grove-1.coordination-grove-peers.platform-production.svc.cluster.local:7410',
  via: 'coordination-grove.platform-production.svc:7410',
  commitIndex: Number.MAX_SAFE_INTEGER,
  appliedIndex: Number.MAX_SAFE_INTEGER - 1,
  digestZxid: Number.MAX_SAFE_INTEGER - 2,
  znodes: 10_000_000,
};

function print(parts: readonly (Table | string)[]): string {
  return parts
    .map((part) => (typeof part === 'string' ? part : renderTable(part, (cell) => ({ text: textOf(cell), width: textOf(cell).length }))))
    .join('');
}

test('piped output is one table, in the released format', () => {
  expect(print([wideStatus([local])])).toBe(
    'ENDPOINT        REPLICA  ROLE    TERM  LEADER  COMMITTED  APPLIED  ZNODES  SESSIONS  WATCHES  CONNECTIONS  VERSION  DIGEST               LEVEL  CLUSTER\n' +
      `127.0.0.1:7411  1        leader  3     1       42         41       5       7         6        8            0.4.0    00112233aabbccdd@40  4      ${CLUSTER_ID}\n`,
  );
});

test.each<[string, StatusRow[], number]>([
  ['a local cluster', [local], 80],
  ['long host names and large numbers', [local, pod], 100],
  ['different cluster IDs', [local, { ...pod, clusterId: 'ffffffff-6a0c-4a57-9f0b-3a1d5c7e9b21' }], 100],
])('terminal output for %s fits, and has every value of the piped output', (_name, rows, columns) => {
  const text = print(narrowStatus(rows));
  expect(text.split('\n').filter((line) => line.length > columns)).toEqual([]);
  const values = wideStatus(rows).rows.slice(1).flat().map(textOf);
  expect(text.split(/\s+/)).toEqual(expect.arrayContaining(values));
});
