import type * as Client from './index';

// The gRPC client is stubbed, so no address in this file reaches the network.
jest.mock('@grpc/grpc-js', () => ({
  ...jest.requireActual<object>('@grpc/grpc-js'),
  Client: jest.fn((endpoint: string) => {
    throw new Error(`dialled <${endpoint}>`);
  }),
}));
const { examine, listSessions, listTraffic, saveSnapshot, serverInfo, status, transferLeadership } =
  jest.requireActual<typeof Client>('./index');

const calls: Record<string, (endpoint: string) => Promise<unknown>> = {
  status,
  serverInfo,
  examine,
  listSessions,
  listTraffic,
  saveSnapshot,
  transferLeadership,
};

describe.each(Object.entries(calls))('%s', (_name, call) => {
  test.each([
    [' a:1 ', 'dialled <a:1>'],
    ['a:1,b:2', 'expected one endpoint'],
    ['', 'expected one endpoint'],
    ['http://a:1', 'not a valid endpoint'],
    ['7411', 'not a valid endpoint'],
    [undefined, 'must be a string or an array'],
  ])('with the endpoint %j: %s', async (endpoint, expected) => {
    await expect(call(endpoint as string)).rejects.toThrow(expected);
  });
});
