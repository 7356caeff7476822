import { once } from 'node:events';
import { connect, type ClientHttp2Session } from 'node:http2';
import { createConnection } from 'node:net';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { refusals } from './plaintext-probes';

// Other systems have only one loopback address by default.
const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux.each([0, 2])(
  'an address at its connection limit does not lock out other addresses, with %i workers (needs Linux)',
  async (workers) => {
    const flags = { 'client-workers': workers, 'client-address-connections-max': 5 };
    await withCluster({ name: 'address-limit', replicas: 1, flags }, async (cluster) => {
      const { hostname: host, port, origin } = new URL(`http://${cluster.endpoint(1)}`);
      const sessions: ClientHttp2Session[] = [];
      const isServed = (localAddress: string): Promise<boolean> =>
        new Promise((resolve) => {
          const session = connect(origin, { createConnection: () => createConnection({ host, port: Number(port), localAddress }) });
          sessions.push(session);
          session.on('remoteSettings', () => resolve(true));
          session.on('close', () => resolve(false));
          session.on('error', () => undefined);
        });
      const served: boolean[] = [];
      for (let n = 0; n < 7; n++) served.push(await isServed('127.0.0.2'));
      expect(served).toEqual([true, true, true, true, true, false, false]);
      expect(await refusals(cluster, 'client', 'too_many_of_address')).toBe(2);
      expect(await isServed('127.0.0.3')).toBe(true);
      await until('the refusal is logged', 5_000, () => cluster.readLog(1).includes('refusing connections from 127.0.0.2'));

      const [first] = sessions;
      first?.destroy();
      if (first !== undefined) await once(first, 'close');
      await until('the address can connect again', 5_000, () => isServed('127.0.0.2'));
      for (const session of sessions) session.destroy();
    });
  },
  60_000,
);
