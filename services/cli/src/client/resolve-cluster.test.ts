import { createServer, type AddressInfo, type Server } from 'node:net';
import { chooseEndpoints } from './resolve-cluster';

async function listen(): Promise<{ readonly server: Server; readonly endpoint: string }> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const close = (server: Server): Promise<unknown> => new Promise((resolve) => server.close(resolve));

test('the fallback endpoint is used only while it is the only one that listens', async () => {
  const [first, second, fallback] = [await listen(), await listen(), await listen()];
  const defaults = { endpoints: [first.endpoint, second.endpoint], fallbackEndpoint: fallback.endpoint };
  await close(first.server);
  expect(await chooseEndpoints(defaults)).toEqual(defaults.endpoints);
  await close(second.server);
  expect(await chooseEndpoints(defaults)).toEqual([fallback.endpoint]);
  expect(await chooseEndpoints({ ...defaults, fallbackEndpoint: null })).toEqual(defaults.endpoints);
  await close(fallback.server);
  expect(await chooseEndpoints(defaults)).toEqual(defaults.endpoints);
});
