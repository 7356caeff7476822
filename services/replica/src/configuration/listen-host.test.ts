import { createServer, Server } from 'node:net';
import { usableHost } from './listen-host';

const hasIpv6 = (): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(0, '::', () => server.close(() => resolve(true)));
  });

test('the wildcard address is dual-stack if IPv6 is available', async () => {
  expect(await usableHost('::')).toBe((await hasIpv6()) ? '::' : '0.0.0.0');
  expect(await usableHost('[::]')).toBe(await usableHost('::'));
});

test('without IPv6, the wildcard falls back to IPv4 and explicit addresses are unchanged', async () => {
  const listen = jest.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    process.nextTick(() => this.emit('error', new Error('listen EAFNOSUPPORT: address family not supported :::0')));
    return this;
  });
  expect(await usableHost('::')).toBe('0.0.0.0');
  expect(await usableHost('[::1]')).toBe('::1');
  expect(await usableHost('127.0.0.1')).toBe('127.0.0.1');
  expect(listen).toHaveBeenCalledTimes(1);
  listen.mockRestore();
});
