import { MZXID_ABSENT } from '@grove/wire';
import { browserReadRefusal } from './browser-reads';
import { parsePreconditions, writeConditions, type WriteCondition } from './preconditions';
import { isNodesTarget, parseDeleteTarget, parsePutTarget, parseReadTarget } from './request-target';

const headersOf = (fields: Record<string, string>): Map<string, string> => new Map(Object.entries(fields));

describe('request targets', () => {
  test.each([
    ['', '/'],
    ['/', '/'],
    ['/a%20b/c+d', '/a b/c+d'],
    ['/%252F', '/%2F'],
    ['/%C3%A9', '/é'],
    ['/\xc3\xa9', '/é'],
    ['/%EF%BB%BFa', '/\ufeffa'],
  ])('%j is the path %j', (encoded, path) => {
    expect(parsePutTarget(`/v1/nodes${encoded}`)).toBe(path);
  });

  test.each(['/a/', '//', '/a//b', '/a%2fb', '/a/..', '/a/%2E%2e/b', '/./a', '/100%', '/%ff', '/\xe9', '/%C0%AF', '/%ED%A0%80'])(
    'the path %j is rejected',
    (encoded) => {
      for (const parse of [parseReadTarget, parsePutTarget, parseDeleteTarget])
        expect(() => parse(`/v1/nodes${encoded}`)).toThrow(/^BADARGUMENTS/);
    },
  );

  test.each([
    'recurse',
    'Stale',
    'stale=maybe',
    'stale&stale',
    'children&recursive',
    'format=json',
    'children&format=xml',
    'wait',
    'wait=30',
    'wait=-1s',
    'wait=601s',
    'wait=1h',
    'wait=30s1m',
  ])('the query %j is rejected', (query) => {
    expect(() => parseReadTarget(`/v1/nodes/a?${query}`)).toThrow(/^BADARGUMENTS/);
  });

  test.each([
    ['1m30s', 90_000],
    ['1.5m', 90_000],
    ['0.1h', 360_000],
    ['0s', 0],
  ])('?wait=%s is %i ms', (text, ms) => {
    expect(parseReadTarget(`/v1/nodes/a?wait=${text}`).waitMs).toBe(ms);
  });

  test.each([
    ['%F0%9F%98%80', 'U+1F600'],
    ['a%0A', 'U+000A'],
    ['%EE%80%80', 'U+E000'],
  ])('the error for the name %s names the character %s', (name, character) => {
    expect(() => parsePutTarget(`/v1/nodes/${name}`)).toThrow(`contains ${character}`);
  });

  test('valid options are parsed', () => {
    const expected = { path: '/a', view: 'subtree', format: 'url', isStale: true, waitMs: 600_000 };
    expect(parseReadTarget('/v1/nodes/a/?recursive=true&format=url&stale&wait=10m')).toEqual(expected);
    expect(parseDeleteTarget('/v1/nodes/a?recursive=false').isRecursive).toBe(false);
    expect(['True', 'False'].map((value) => parseDeleteTarget(`/v1/nodes/a?recursive=${value}`).isRecursive)).toEqual([true, false]);
    expect(['/v1/nodes', '/v1/nodes?children', '/v1/nodesx'].map(isNodesTarget)).toEqual([true, true, false]);
  });
});

describe('preconditions of a write', () => {
  const date = 'Sat, 01 Jan 2000 00:00:00 GMT';
  const conditionsOf = (fields: Record<string, string>): readonly WriteCondition[] =>
    writeConditions(parsePreconditions(headersOf({ ':method': 'PUT', ...fields })));

  test.each<Record<string, string>>([
    ...['', '5', '"5" "6"', '"5", *', 'w/"5"', '"5', '"5",'.repeat(17)].map((value) => ({ 'if-match': value })),
    { 'if-none-match': '5' },
    { 'if-unmodified-since': date },
    { 'if-unmodified-since': date, 'if-match': '*' },
    { if: '(["5"])' },
  ])('%j is rejected', (fields) => {
    expect(() => conditionsOf(fields)).toThrow('BADARGUMENTS');
  });

  test.each<[Record<string, string>, WriteCondition[]]>([
    [{ 'if-match': '"absent", "10" ,, "a,b","9",' }, [9, 10, MZXID_ABSENT]],
    [{ 'if-match': 'W/"5", "-1", "", "05", "9007199254740993"' }, []],
    [{ 'if-match': '"5", "6"', 'if-none-match': 'W/"5"' }, [6]],
    [{ 'if-match': '"5"', 'if-none-match': '*' }, []],
    [{ 'if-match': '*', 'if-none-match': '*' }, []],
    [{ 'if-none-match': '"absent"' }, ['exists']],
    [{ 'if-match': '"5"', 'if-unmodified-since': date }, [5]],
    [{ 'if-modified-since': date, 'if-range': '"5"' }, [null]],
  ])('%j allows %j', (fields, conditions) => {
    expect(conditionsOf(fields)).toEqual(conditions);
  });
});

describe('reads without an Origin header', () => {
  const library = { 'accept-encoding': 'gzip, deflate' };
  const policy = { browserOrigins: new Set(['http://allowed.example']), allowedHosts: ['grove.default', '*.grove'] };
  test.each<[string, Record<string, string>, boolean]>([
    ['grove.example:7410', {}, true],
    ['grove.example:7410', library, false],
    ['grove.example.:7410', library, false],
    ['127.0.0.1.example', library, false],
    ['svc.internal.example', library, false],
    ['grove.example', { 'user-agent': 'Mozilla/5.0' }, false],
    ['grove.example', { ...library, 'sec-fetch-site': 'none' }, true],
    ['grove.example', { ...library, ':scheme': 'https' }, true],
    ['grove.example', { ':scheme': 'https', 'sec-fetch-site': 'same-origin' }, false],
    ['allowed.example', library, true],
    ['allowed.example', { 'sec-fetch-site': 'same-origin' }, true],
    ['allowed.example', { 'sec-fetch-site': 'cross-site' }, false],
    ['127.0.0.1:7410', { 'sec-fetch-site': 'same-site' }, false],
    ['[::ffff:127.0.0.1]:7410', library, true],
    ['grove.example', { 'accept-encoding': 'gzip' }, true],
    ['grove.example', { 'accept-encoding': 'identity' }, true],
    ['grove.example', { 'accept-encoding': 'identity', range: '' }, false],
    ['grove.example', { 'accept-encoding': 'gzip', 'accept-language': '' }, false],
    ['grove.example', { ...library, 'x-forwarded-proto': 'https', 'x-forwarded-host': 'grove.default', 'user-agent': 'curl/8' }, false],
    ['grove.service.consul:7410', library, true],
    ['Grove.Default.:7410', library, true],
    ['grove-0.grove', library, true],
    ['a.grove.default', library, false],
    ['grove.default.example', library, false],
    ['a.mangrove', library, false],
    ['grove.default', { 'sec-fetch-site': 'same-origin' }, false],
    ['grove:7410', library, true],
    ['grove.apps.svc.cluster.local.:7410', library, true],
  ])('a request to %s with %j is accepted: %s', (authority, fields, isAccepted) => {
    const headers = headersOf({ ':scheme': 'http', ':authority': authority, ...fields });
    expect(browserReadRefusal(headers, policy) === null).toBe(isAccepted);
  });
});
