import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { request as secureRequest } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { freePorts } from '../../cluster/ports';
import { until } from '../../cluster/until';
import { ServerSet, launched } from './server-set';
import { SERVERS, hostOf, type Target, type TlsFiles } from './target';

const BINARY = process.env['GROVE_BENCH_ETCD'] ?? 'etcd';
const START_MS = 30_000;
const REQUEST_TIMEOUT_MS = 2_000;
/** Backend quota for etcd, raised because a long run would exceed the default of 2 GB. */
const QUOTA_BYTES = 8 * 2 ** 30;

interface EtcdStatus {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
  readonly raftTerm?: string;
}

/** etcd with default settings, except for quota and compaction. Reads are serializable (local), as in ZooKeeper and Grove. */
export const etcd: Target = {
  name: 'etcd',

  missing() {
    return spawnSync(BINARY, ['--version']).status === 0
      ? null
      : `${BINARY} was not found in PATH: run apt-get install etcd-server, or set GROVE_BENCH_ETCD`;
  },

  async start(options) {
    const { tls } = options;
    const all = Array.from({ length: options.servers ?? SERVERS.length }, (_, server) => server);
    const ports = await freePorts(2 * all.length);
    const urlOf = (server: number, which: 0 | 1): string =>
      `${tls === undefined ? 'http' : 'https'}://${hostOf(options, server).address}:${ports[2 * server + which]}`;
    const homeOf = (server: number): string => join(options.directory, String(server + 1));
    const members = all.map((server) => `m${server}=${urlOf(server, 1)}`).join(',');
    const snapshots = options.snapshotEvery === undefined ? [] : ['--snapshot-count', String(options.snapshotEvery)];
    const commands = all.map((server) => {
      mkdirSync(homeOf(server), { recursive: true, mode: 0o700 });
      const args = [
        ...['--name', `m${server}`, '--data-dir', join(homeOf(server), 'data')],
        ...['--listen-client-urls', urlOf(server, 0), '--advertise-client-urls', urlOf(server, 0)],
        ...['--listen-peer-urls', urlOf(server, 1), '--initial-advertise-peer-urls', urlOf(server, 1)],
        ...['--initial-cluster', members, '--initial-cluster-state', 'new', '--log-level', 'warn'],
        // etcd keeps every revision, unlike the other targets, so enable compaction.
        ...['--auto-compaction-mode', 'revision', '--auto-compaction-retention', '10000'],
        ...['--quota-backend-bytes', String(QUOTA_BYTES)],
        ...snapshots,
        ...(tls === undefined ? [] : tlsArguments(tls)),
      ];
      return {
        name: `etcd ${server + 1}`,
        ...launched(hostOf(options, server).launcher, BINARY, args),
        logFile: join(homeOf(server), 'log'),
      };
    });
    const servers = new ServerSet(commands);
    const statusOf = async (server: number): Promise<EtcdStatus> =>
      (await requestJson('POST', `${urlOf(server, 0)}/v3/maintenance/status`, tls)) as EtcdStatus;
    const statuses = async (): Promise<(EtcdStatus | null)[]> => Promise.all(all.map((server) => statusOf(server).catch(() => null)));
    const serves = async (server: number): Promise<boolean> =>
      ((await requestJson('GET', `${urlOf(server, 0)}/health`, tls)) as { health?: string }).health === 'true';
    try {
      for (const server of all) await until(`etcd serves at ${urlOf(server, 0)}`, START_MS, () => serves(server));
    } catch (error) {
      await servers.stop();
      throw error;
    }
    return {
      name: 'etcd',
      protocol: 'etcd',
      endpoints: all.map((server) => new URL(urlOf(server, 0)).host),
      get pids() {
        return servers.pids;
      },
      pidOf: (server) => servers.pidOf(server),
      leader: () =>
        until('etcd elects a leader', START_MS, async () => {
          const leads = (await statuses()).findIndex((status) => status?.leader !== undefined && status.leader === status.header.member_id);
          return leads < 0 ? undefined : { leads };
        }).then(({ leads }) => leads),
      term: async () => Math.max(...(await statuses()).map((status) => Number(status?.raftTerm ?? 0))),
      serves,
      snapshots: () =>
        Promise.resolve(
          all.flatMap((server) => readdirSync(join(homeOf(server), 'data', 'member', 'snap'))).filter((name) => name.endsWith('.snap'))
            .length,
        ),
      loopStallMs: () => Promise.resolve(null),
      kill: (server) => servers.kill(server),
      shutDown: (server) => servers.shutDown(server),
      restart: (server) => servers.restart(server),
      signal: (server, signal) => servers.signal(server, signal),
      // Disk hangs cannot be injected into etcd, because Go makes system calls directly and so bypasses the preloaded fault injection
      // library.
      delaySyncs: null,
      stop: () => servers.stop(),
    };
  },
};

function tlsArguments({ cert, key }: TlsFiles): string[] {
  return ['--cert-file', cert, '--key-file', key, '--peer-cert-file', cert, '--peer-key-file', key, '--peer-trusted-ca-file', cert];
}

function requestJson(method: 'GET' | 'POST', url: string, tls: TlsFiles | undefined): Promise<unknown> {
  const options = { method, agent: false, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) };
  return new Promise((resolve, reject) => {
    (tls === undefined ? request(url, options) : secureRequest(url, { ...options, ca: readFileSync(tls.cert) }))
      .on('response', (response) => resolve(json(response)))
      .on('error', reject)
      .end(method === 'POST' ? '{}' : undefined);
  });
}
