import { parseMulti } from '../commands/znode/multi';

test.each<[Record<string, unknown>, string]>([
  [{ value: 'new' }, '"value"'],
  [{ Version: 0 }, '"Version"'],
  [{ _version: 0 }, '"_version"'],
  [{ subtree: true }, '"subtree"'],
  [{ op: 'check', data: 'expected' }, '"data"'],
  [{ op: 'create', version: 3 }, '"version"'],
  [{ op: 'create', ephemeral: 'true' }, 'true or false'],
  [{ version: '0' }, 'must be an integer'],
  [{ version: -2 }, 'must be an integer'],
  [{ version: 2 ** 32 }, 'must be an integer'],
  [{ encoding: 'hex' }, 'utf8 or base64'],
  [{ encoding: 'base64', data: 'a!b' }, 'not valid base64'],
  [{ data: '\ud83d' }, 'surrogate'],
  [{}, '"data" is missing'],
  [{ data: null }, '"data" is missing'],
  [{ op: 'put', data: 'x' }, '"op" must be'],
])('multi rejects %j', (fields, message) => {
  expect(() => parseMulti([{ op: 'set', path: '/a', ...fields }])).toThrow(message);
});

test.each<[string, Record<string, unknown>]>([
  ['create', { version: -1, subtree: false }],
  ['delete', { data: '', ephemeral: false, acl: null, ttlMs: 0 }],
  ['get', { version: null }],
  ['set', { comment: 'a', _comment: 'b', description: 'c', id: 7, '//': 'd', 'x-owner': 'e', encoding: 'UTF-8' }],
])('a %s operation ignores the fields %j, because they cannot change the result', (op, fields) => {
  expect(parseMulti([{ op, path: '/a', data: '', ...fields }])).toEqual(parseMulti([{ op, path: '/a', data: '' }]));
});
