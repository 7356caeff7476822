import type { HeaderField } from './header-fields';
import { headerListOf } from './header-list';

const method = { name: ':method', value: 'POST' };
const token = { name: 'authorization', value: 'bearer a' };
const path = (value: string): HeaderField => ({ name: ':path', value });
const timeout = (value: string): HeaderField => ({ name: 'grpc-timeout', value });

test('calls that differ only in their timeouts share one list', () => {
  const first = headerListOf([method, path('/a'), token, timeout('1S')]);
  const second = headerListOf([method, path('/a'), token, timeout('2S')]);
  expect(second).toBe(first);
  expect(second.headers.get('grpc-timeout')).toBe('2S');
});

test.each<[string, HeaderField[]]>([
  ['another path', [method, path('/b'), token, timeout('1S')]],
  ['another credential', [method, path('/a'), { ...token, value: 'bearer b' }, timeout('1S')]],
  ['no credential', [method, path('/a'), { name: 'te', value: 'trailers' }, timeout('1S')]],
  ['no timeout', [method, path('/a'), token]],
])('a call with %s inherits nothing from the previous call', (_, fields) => {
  const first = headerListOf([method, path('/a'), token, timeout('1S')]);
  expect([...headerListOf(fields).headers]).toEqual(fields.map(({ name, value }) => [name, value]));
  expect([...first.headers.values()]).toEqual(['POST', '/a', 'bearer a', '1S']);
});

test('repeated timeouts are joined in every call', () => {
  headerListOf([timeout('1S'), timeout('2S')]);
  expect(headerListOf([timeout('3S'), timeout('4S')]).headers.get('grpc-timeout')).toBe('3S,4S');
});
