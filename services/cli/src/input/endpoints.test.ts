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
  ['a:1/app/', undefined, '"/app/" is not a valid chroot'],
  ['a:1', '', '--chroot is empty'],
  ['a:1', 'app', '"app" is not a valid chroot'],
])('--endpoints %j with --chroot %j is a usage error', (text, option, message) => {
  expect(() => parseEndpoints(text, option)).toThrow(
    expect.objectContaining({ exitCode: 2, message: expect.stringContaining(message) as string }) as Error,
  );
});
