import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { credentialsOf, type Auth, type ConnectOptions } from './client-options';
import { connect } from './connect';
import { withEnvironment } from './environment';
import { examine } from './replica-calls';

const directory = mkdtempSync(join(tmpdir(), 'grove-environment-'));
afterAll(() => rmSync(directory, { recursive: true }));
afterEach(() => jest.restoreAllMocks());

function file(name: string, content: string): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

async function textsOf(auth: readonly Auth[] | undefined): Promise<string[]> {
  return (await credentialsOf(auth)).map(({ scheme, credential }) => `${scheme}:${Buffer.from(credential).toString()}`);
}

const none: ConnectOptions = {};
const id = '0f8fad5b-d9cb-469f-a165-70867728950e';
const variables = {
  GROVE_ENDPOINTS: ' "a:1,b:2" ',
  GROVE_CHROOT: '/app',
  GROVE_CLUSTER_ID: id.toUpperCase(),
  GROVE_CLIENT_NAME: 'web',
  GROVE_TLS_SERVER_NAME: 'grove',
  GROVE_AUTH: 'digest:a:1 digest:b:2',
  GROVE_AUTH_FILE: file('auth', '\ufeffpassword:c:with space\r\n\r\n'),
  GROVE_TOKEN_FILE: file('token', 'abc\n'),
};

test('without endpoints, the variables provide the options', async () => {
  const options = withEnvironment(none, variables);
  expect(options).toMatchObject({ endpoints: 'a:1,b:2', chroot: '/app', clusterId: id, clientName: 'web', tls: { serverName: 'grove' } });
  expect(await textsOf(options.auth)).toEqual(['digest:a:1', 'digest:b:2', 'password:c:with space', 'bearer:abc']);
});

test('empty variables count as unset, and select the local cluster', () => {
  const empty = Object.fromEntries(Object.keys(variables).map((name) => [name, '']));
  expect(withEnvironment(none, empty)).toEqual({ endpoints: '127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413', auth: [] });
});

test('with endpoints, no variable applies', () => {
  expect(withEnvironment({ endpoints: 'other:1' }, variables)).toEqual({ endpoints: 'other:1' });
});

test('options take precedence over variables', () => {
  const options = { chroot: '/', clusterId: id.replace('0', '1'), clientName: 'own', tls: {}, auth: [] };
  expect(withEnvironment(options, variables)).toEqual({ ...options, endpoints: 'a:1,b:2' });
});

test('each login reads the credential file again, and keeps its last valid content', async () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const options = withEnvironment(none, { GROVE_AUTH_FILE: file('rotated', 'password:c:old') });
  file('rotated', 'password:d:new\ndigest:e:1');
  expect(await textsOf(options.auth)).toEqual(['password:d:new', 'digest:e:1']);
  file('rotated', '');
  expect(await textsOf(options.auth)).toEqual(['password:d:new', 'digest:e:1']);
  expect(warn).toHaveBeenCalledTimes(1);
});

test.each([
  [{ GROVE_AUTH: 'secret' }, /^GROVE_AUTH requires SCHEME:CREDENTIAL(?!.*secret)/],
  [{ GROVE_AUTH_FILE: join(directory, 'missing') }, /^GROVE_AUTH_FILE: ENOENT/],
  [{ GROVE_TOKEN_FILE: file('empty', '\n') }, /^GROVE_TOKEN_FILE: .* is empty/],
  [{ GROVE_CLUSTER_ID: 'prod' }, /GROVE_CLUSTER_ID requires the UUID/],
  [{ GROVE_TLS_CERT: 'a.crt' }, /GROVE_TLS_CERT and GROVE_TLS_KEY must be set together/],
  [{ GROVE_TLS_CA: file('ca', 'text') }, /^GROVE_TLS_CA: .* is not a PEM file/],
])('a mistake in a variable is an error that names it (%#)', (environment, message) => {
  expect(() => withEnvironment(none, environment)).toThrow(message);
});

test('connect without arguments uses the environment of the process', async () => {
  await using server = await TestServer.start();
  jest.replaceProperty(process, 'env', { GROVE_ENDPOINTS: server.endpoint, GROVE_CHROOT: '/app' });
  await using client = await connect();
  expect(client.chroot).toBe('/app');
});

test('an unknown key in a credential is an error', async () => {
  await using server = await TestServer.start();
  const endpoints = server.endpoint;
  const auth = [{ scheme: 'password', credential: 'secret', user: 'bob' }];
  await expect(connect({ endpoints, auth })).rejects.toThrow('unknown option user; use scheme, credential');
  await expect(examine(endpoints, { auth })).rejects.toThrow('unknown option user; use scheme, credential');
});
