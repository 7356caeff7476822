import { parseEndpoints, splitEndpoints, type Endpoints } from './endpoints';

test('splits and trims a comma-separated string', () => {
  expect(parseEndpoints(' a:1, [::1]:2,')).toEqual(['a:1', '[::1]:2']);
});

test.each(['dns:///a:1', 'unix:/run/grove', 'ipv4:127.0.0.1:1,127.0.0.1:2'])('keeps the gRPC target %s', (target) => {
  expect(parseEndpoints([target])).toEqual([target]);
});

test.each(['7411', 'a:0', 'a:70000', 'a:1 b:2', 'http://a:1'])('rejects %s', (address) => {
  expect(() => parseEndpoints(address)).toThrow('not a valid endpoint');
});

test.each<[Endpoints, string | undefined, string | undefined]>([
  ['a:1,b:2/app/x', undefined, '/app/x'],
  ['a:1/app,b:2/app', '/app', '/app'],
  [['a:1/app', 'b:2'], undefined, '/app'],
  ['a:1,b:2/', '/app', '/app'],
  ['a:1,b:2/', '/', undefined],
])('splits the chroot from %j with the option %s', (endpoints, option, expected) => {
  const split = splitEndpoints(endpoints, option);
  expect([split.endpoints, split.chroot?.path]).toEqual([['a:1', 'b:2'], expected]);
});

test.each([
  ['a:1/x,b:2/y', undefined, 'conflicts with the chroot /x'],
  ['a:1/x', '/y', 'conflicts with the chroot /y'],
  ['a:1/x/', undefined, 'not a valid chroot'],
  ['a:1/x/../y', undefined, 'not a valid chroot'],
  ['a:1', 'app', 'not a valid chroot'],
  ['a:1', '/a\u0001', 'U+0001'],
  ['/app', undefined, 'not a valid endpoint'],
])('rejects %s with the chroot %j', (endpoints, option, message) => {
  expect(() => splitEndpoints(endpoints, option)).toThrow(message);
});
