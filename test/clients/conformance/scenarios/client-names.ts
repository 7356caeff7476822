import { hostname } from 'node:os';
import { listSessions, listTraffic } from '@grove/typescript';
import { superuser } from '../../../cluster/superuser';
import type { ConnectArguments } from '../protocol';
import { childCount, eventually, type ScenarioContext, type Scenarios } from '../scenario';

const operator = { auth: superuser.auth };

/** Every client must send this name without failing. */
const STRANGE_NAME = ` café 100% \x1b[2J\r\n${'🌳'.repeat(20_000)}`;

/** Returns the names that one replica reports for the sessions that own ephemeral znodes in the scenario's root. */
async function namesAt({ clusters, root }: ScenarioContext, replica: number): Promise<(string | undefined)[]> {
  const sessions = await listSessions(clusters.main.endpoint(replica), { owningBelow: root }, operator);
  return [...new Set(sessions.map(({ clientName }) => clientName))];
}

export const clientNameScenarios: Scenarios = {
  'the default name has the host, program and process ID': async (context) => {
    const { clusters, connect, driver, root } = context;
    const client = await connect({ endpoints: [clusters.main.endpoint(1)] });
    await client.open('lock', { path: `${root}/lock` });
    const [name = ''] = await namesAt(context, 1);
    expect(/^(.+)\/[\w.-]+\[(\d+)\]$/.exec(name)?.slice(1)).toEqual([hostname(), String(driver.pid)]);
  },

  'reads the environment only without endpoints, and an option overrides its variable': async (context) => {
    const { admin, clusters, root, startDriver } = context;
    const endpoints = [clusters.main.endpoint(1)];
    const driver = startDriver([], { GROVE_ENDPOINTS: endpoints.join(), GROVE_CHROOT: `${root}/variable`, GROVE_CLIENT_NAME: 'variable' });
    const lockWith = async (options: ConnectArguments, chroot: string, path: string): Promise<unknown> => {
      const client = await driver.connect(options);
      await client.open('lock', { path });
      expect(await childCount(admin, chroot + path)).toBe(1);
      const names = await namesAt(context, 1);
      await client.call('close', {});
      return names;
    };
    expect(await lockWith({ endpoints: [] }, `${root}/variable`, '/lock')).toEqual(['variable']);
    const option = { chroot: `${root}/option`, clientName: 'option' };
    expect(await lockWith({ endpoints: [], ...option }, option.chroot, '/lock')).toEqual(['option']);
    expect(await lockWith({ endpoints }, '', `${root}/lock`)).toEqual([expect.stringContaining(`[${driver.pid}]`)]);
  },

  'connects with any name': async ({ connect, root }) => {
    const client = await connect({ clientName: STRANGE_NAME });
    expect(await client.call('create', { path: `${root}/a`, data: '' })).toMatchObject({ path: `${root}/a` });
  },

  'a name is shortened, loses its control characters, and follows the client to another replica': async (context) => {
    const { clusters, connect, network, root } = context;
    const proxies = await network([clusters.main.endpoint(1)]);
    const client = await connect({ endpoints: proxies.endpoints, clientName: STRANGE_NAME });
    await client.call('create', { path: `${root}/a`, data: '', kind: 'ephemeral' });
    const shown = ` café 100% \ufffd[2J\ufffd\ufffd${'🌳'.repeat(111)}`;
    expect(await namesAt(context, 1)).toEqual([shown]);
    // The name is not replicated.
    await eventually(() => namesAt(context, 2), [undefined]);

    proxies.targets[0] = clusters.main.endpoint(2);
    proxies.cut();
    await client.call('sync', { path: root });
    await eventually(() => namesAt(context, 2), [shown]);
    await eventually(async () => {
      await client.call('exists', { path: root });
      const { clients } = await listTraffic(clusters.main.endpoint(2), 100, operator);
      return clients.filter(({ name }) => proxies.isSourceOf(name)).map(({ clientName }) => clientName);
    }, [shown]);
  },
};
