import { parseEndpoints } from './endpoints';

test.each([
  ['a:1, b:2', undefined, ['a:1', 'b:2'], '/'],
  ['a:1,b:2/app', undefined, ['a:1', 'b:2'], '/app'],
  ['a:1/app/x,[::1]:2/app/x', undefined, ['a:1', '[::1]:2'], '/app/x'],
  ['a:1/app:2', undefined, ['a:1'], '/app:2'],
  ['a:1/', undefined, ['a:1'], '/'],
  ['a:1', '/..a/b,c', ['a:1'], '/..a/b,c'],
  ['a:1/app', '/app', ['a:1'], '/app'],
])('--endpoints %j with --chroot %j', (text, option, endpoints, chroot) => {
  expect(parseEndpoints(text, option)).toEqual({ endpoints, chroot });
});

test.each([
  ['a:1/x,b:2/y', undefined, 'b:2/y conflicts with the chroot /x'],
  ['a:1/x', '/y', 'a:1/x conflicts with the chroot /y'],
  ['a:1/x', '/', 'conflicts with the chroot / '],
  ['a/app', undefined, 'invalid endpoint "a/app"'],
  ['http://a:1', undefined, 'invalid endpoint'],
  ['::1:25001', undefined, 'in brackets'],
  ['2001:db8:0:0:0:0:0:1:7411', undefined, 'in brackets'],
  ['[::1]', undefined, 'add the port'],
  ['a:74110', undefined, 'from 1 to 65535'],
  ['a:http', undefined, 'from 1 to 65535'],
  ['a:1;b:2', undefined, 'with commas'],
  ['a:1 b:2', undefined, 'with commas'],
  ['a:2888:3888', undefined, 'only one port'],
  [':7411', undefined, 'put a host'],
  ['1=a:7411', undefined, 'remove the replica ID'],
  ['bob@a:7411', undefined, '--auth'],
  ['*:7411', undefined, 'wildcards'],
  ['a:1/app/', undefined, '"/app/" is not a valid chroot'],
  ['a:1', '', '--chroot is empty'],
  ['a:1', 'app', '"app" is not a valid chroot'],
])('--endpoints %j with --chroot %j is a usage error', (text, option, message) => {
  expect(() => parseEndpoints(text, option)).toThrow(
    expect.objectContaining({ exitCode: 2, message: expect.stringContaining(message) as string }) as Error,
  );
});
