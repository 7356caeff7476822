import { connect, writeOnce } from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { ClientNetwork } from '../../clients/conformance/client-network';
import { grove, groveAtTerminal } from '../../cluster/grove-command';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { shareCluster } from '../../cluster/with-cluster';

jest.setTimeout(60_000);

const withReplica = shareCluster({ name: 'client-names', replicas: 1, flags: superuser.flags });

/** Runs a command as the superuser, and returns its JSON output. */
async function jsonOf<Output = unknown>(cluster: GroveCluster, ...args: readonly string[]): Promise<Output> {
  return JSON.parse((await grove(cluster.endpoints(), ...superuser.args, ...args, '--json')).out) as Output;
}

/** Calls a method over HTTP/1.1 with JSON, under a name if one is given. */
async function post(cluster: GroveCluster, method: string, request: object, name?: string): Promise<Record<string, string>> {
  const headers = { 'content-type': 'application/json', ...(name !== undefined && { 'Grove-Client-Name': name }) };
  const response = await fetch(`http://${cluster.endpoint(1)}/grove.v1.${method}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(request),
  });
  expect(response.status).toBe(200);
  return (await response.json()) as Record<string, string>;
}

test('sessions, holders and top show the name at a terminal and in JSON, and leave piped tables unchanged', () =>
  withReplica(async (cluster) => {
    const clientName = 'nightly 報告';
    await using recipes = await connectRecipes({ endpoints: cluster.endpoints(), clientName });
    await recipes.lock('/report', async () => {
      for (const command of [['sessions', '/report'], ['holders', '/report'], ['top']]) {
        const args = [...superuser.args, ...command];
        expect((await groveAtTerminal(cluster.endpoints(), ...args)).out).toMatch(/CLIENT NAME[^]* nightly 報告\s/);
        const piped = await grove(cluster.endpoints(), ...args);
        expect(piped.out).toContain('127.0.0.1:');
        expect(piped.out).not.toMatch(/CLIENT NAME|nightly/);
        expect(JSON.stringify(await jsonOf(cluster, ...command))).toContain(`"clientName":"${clientName}"`);
      }
      const anonymous = await grove(cluster.endpoints(), 'holders', '/report', '--json');
      expect(JSON.parse(anonymous.out)).toMatchObject([{ holds: true, address: null, clientName: null }]);
    });
  }));

test('a session keeps its name after its client has gone without closing it', () =>
  withReplica(async (cluster) => {
    const network = await ClientNetwork.start(cluster.endpoints());
    const client = await connect({ endpoints: network.endpoints, clientName: 'crashed' });
    await client.create('/left-behind', '', { ephemeral: true });
    network.close();
    await client.close(0);
    const session = await until('the stream has ended', 10_000, async () =>
      (await jsonOf<{ protocol: string | null }[]>(cluster, 'sessions', '/left-behind')).find(({ protocol }) => protocol === null),
    );
    expect(session).toMatchObject({ address: '127.0.0.1', clientName: 'crashed' });
  }));

test('a session without a stream has the last name that its calls sent', () =>
  withReplica(async (cluster) => {
    const { sessionId, sessionSecret } = await post(cluster, 'CoordinationService/OpenSession', {}, 'caf%C3%A9');
    const name = async (): Promise<unknown> =>
      (await jsonOf<{ session: number; clientName: unknown }[]>(cluster, 'sessions')).find(({ session }) => session === Number(sessionId))
        ?.clientName;
    expect(await name()).toBe('café');
    await post(cluster, 'CoordinationService/KeepAlive', { sessionId, sessionSecret });
    expect(await name()).toBe('café');
    await post(cluster, 'CoordinationService/KeepAlive', { sessionId, sessionSecret }, 'renewed');
    expect(await name()).toBe('renewed');
    await post(cluster, 'CoordinationService/Exists', { path: '/', call: { sessionId, sessionSecret } }, 'reader');
    expect(await name()).toBe('reader');
  }));

test('a caller of RecipeService is named when it acquires and when it renews', () =>
  withReplica(async (cluster) => {
    const request = { path: '/by-http', id: 'a-random-id-of-some-length' };
    const { token } = await post(cluster, 'RecipeService/Hold', request, 'first');
    expect(await jsonOf(cluster, 'holders', '/by-http')).toMatchObject([{ clientName: 'first' }]);
    await post(cluster, 'RecipeService/Hold', { ...request, token }, 'second');
    expect(await jsonOf(cluster, 'holders', '/by-http')).toMatchObject([{ clientName: 'second' }]);
  }));

test('top names callers that have no session', () =>
  withReplica(async (cluster) => {
    // Traffic is sampled, so a single request may not be counted.
    await until('both callers are listed', 20_000, async () => {
      await writeOnce(cluster.endpoints(), { type: 'put', path: '/once', data: '' }, { clientName: 'writer' });
      await (await fetch(`http://${cluster.endpoint(1)}/v1/nodes/once`, { headers: { 'Grove-Client-Name': 'script' } })).arrayBuffer();
      const { clients } = await jsonOf<{ clients: { clientName: unknown }[] }>(cluster, 'top', '-n', '100');
      return ['writer', 'script'].every((name) => clients.some(({ clientName }) => clientName === name));
    });
  }));
