import { ErrorCode } from '@grove/subtree';
import { fromJson } from './json-mapping';
import { statWith } from './tree/stat.testkit';

test('converts every field of a stat to a number, except the kind', () => {
  const stat = fromJson(statWith({ kind: 'NODE_KIND_TTL' })) as object;
  expect(Object.entries(stat).filter(([, value]) => value !== 0)).toEqual([['kind', 'ttl']]);
});

test.each([
  [{ kind: 9 }, { kind: 'unknown' }],
  [
    { type: 'CHANGE_TYPE_ACL_CHANGED', cause: 'CHANGE_CAUSE_SESSION_CLOSED' },
    { type: 'aclChanged', cause: 'sessionClosed' },
  ],
  [
    [{ code: 'ERROR_CODE_UNSPECIFIED' }, { code: 'ERROR_CODE_NONODE' }],
    [{ code: ErrorCode.OK }, { code: ErrorCode.NONODE }],
  ],
  [{ entries: [{ name: '12', data: 'AQI=' }] }, { entries: [{ name: '12', data: Uint8Array.of(1, 2), stat: null }] }],
  [{ children: ['NODE_KIND_TTL'], nextPageToken: '' }, { children: ['NODE_KIND_TTL'] }],
  [{ nextPageToken: 'AQ==' }, { nextPageToken: Uint8Array.of(1) }],
])('converts %j', (json, expected) => {
  expect(fromJson(json)).toEqual(expected);
});
