import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { connect, type ConnectOptions, type GroveClient } from '@grove/typescript';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

interface Issued {
  readonly cert: Buffer;
  readonly key: Buffer;
}

const ids = [1, 2, 3];
const sides = ['client', 'peer'] as const;
type Side = (typeof sides)[number];
/** Number of concurrent request loops per long-lived client. */
const CONCURRENCY = 8;
/**
 * By default, a client leaves a replica that stalls for 1.5 s, and such a replica disconnects its clients (P13). With these options and
 * `stableLeader`, a busy machine causes neither, so a lost connection is due to the renewal.
 */
const STALL_TOLERANT = { silenceMsMax: 10_000, sessionTimeoutMs: 30_000 };
const inDays = (days: number): Date => new Date(Math.floor(Date.now() / 1_000) * 1_000 + days * 86_400_000);

/** Keeps one certificate directory per replica and listener (client or peer), as in a Kubernetes pod. */
class CertificateDirectories {
  private readonly root = mkdtempSync(join(tmpdir(), 'grove-renewal-'));
  private version = 0;

  environment(id: number): Record<string, string> {
    const of = (side: Side) => {
      const name = `GROVE_${side.toUpperCase()}_TLS`;
      const file = (each: string): string => join(this.root, `${side}-${id}`, each);
      return { [`${name}_CERT`]: file('tls.crt'), [`${name}_KEY`]: file('tls.key'), [`${name}_CA`]: file('ca.crt') };
    };
    return { ...of('client'), ...of('peer') };
  }

  /**
   * Writes a replica's certificate files. For replica 3, replaces the files one at a time, as tools on an ordinary host do. For the other
   * replicas, switches a symlink to a new directory, as Kubernetes does.
   */
  async write(id: number, side: Side, issued: Issued, authorities: readonly TestAuthority[]): Promise<void> {
    const directory = join(this.root, `${side}-${id}`);
    const contents = { 'tls.crt': issued.cert, 'tls.key': issued.key, 'ca.crt': Buffer.concat(authorities.map(({ cert }) => cert)) };
    const isFirst = !existsSync(directory);
    this.version += 1;
    mkdirSync(directory, { recursive: true });
    if (id === 3) {
      for (const [name, content] of Object.entries(contents)) {
        writeFileSync(join(directory, name), content.subarray(0, content.length / 2));
        if (!isFirst) await pause(100);
        writeFileSync(join(directory, name), content);
        if (!isFirst) await pause(100);
      }
      return;
    }
    const data = `..${this.version}`;
    mkdirSync(join(directory, data));
    for (const [name, content] of Object.entries(contents)) {
      writeFileSync(join(directory, data, name), content);
      if (isFirst) symlinkSync(join('..data', name), join(directory, name));
    }
    symlinkSync(data, join(directory, '..data_tmp'));
    renameSync(join(directory, '..data_tmp'), join(directory, '..data'));
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }
}

/** Clients that read and write continuously. Some keep their connections, and others reconnect each time. */
class Load {
  requests = 0;
  newcomers = 0;
  readonly failures: string[] = [];
  private isOver = false;
  private readonly workers: Promise<void>[] = [];

  constructor(private readonly options: (id: number) => ConnectOptions) {}

  async start(): Promise<void> {
    for (const id of ids) {
      for (const client of [await connect(this.options(id)), await connect(this.options(id))]) this.workers.push(this.stay(client, id));
      this.workers.push(this.comeAndGo(id));
    }
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.workers);
  }

  private async stay(client: GroveClient, id: number): Promise<void> {
    client.onState((state) => state !== 'CONNECTED' && !this.isOver && this.failures.push(`a session at replica ${id} became ${state}`));
    const work = async (): Promise<void> => {
      while (!this.isOver) await this.counted(() => this.use(client));
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    await client.close();
  }

  private async comeAndGo(id: number): Promise<void> {
    while (!this.isOver) {
      await this.counted(async () => {
        const client = await connect(this.options(id));
        await this.use(client);
        await client.close();
        this.newcomers += 1;
      });
      await pause(50);
    }
  }

  private async use(client: GroveClient): Promise<void> {
    await Promise.all([client.setData('/load', 'x'), client.getData('/load'), client.getData('/load', { consistency: 'linearizable' })]);
    this.requests += 3;
  }

  private async counted(action: () => Promise<void>): Promise<void> {
    try {
      await action();
    } catch (error) {
      this.failures.push(String(error));
      await pause(20);
    }
  }
}

/** Returns the subject of the certificate that a port presents to a new connection. */
function presentedSubject(endpoint: string, own: Issued): Promise<string> {
  const [host = '', port = ''] = endpoint.split(':');
  return new Promise((resolve, reject) => {
    const socket = connectTls({ host, port: Number(port), cert: own.cert, key: own.key, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerX509Certificate()?.subject ?? '');
      socket.destroy();
    });
    socket.on('error', reject);
  });
}

const metricOf = async (cluster: GroveCluster, id: number, side: Side): Promise<number> => {
  const text = await (await fetch(cluster.httpUrl(id, '/metrics'))).text();
  return Number(new RegExp(`^grove_certificate_expiry_timestamp_seconds\\{certificate="${side}"\\} (.+)$`, 'm').exec(text)?.[1]);
};
const logOf = (cluster: GroveCluster, id: number): string => readFileSync(cluster.logFile(id), 'utf8');

describe('certificate renewal', () => {
  let directories: CertificateDirectories;
  beforeEach(() => {
    directories = new CertificateDirectories();
  });
  afterEach(() => directories.remove());

  test('no request fails while all certificates and then the CAs are rotated under load', async () => {
    const newAuthorities = (name: string): Record<Side, TestAuthority> => ({
      client: new TestAuthority(`CN=${name} clients`),
      peer: new TestAuthority(`CN=${name} peers`),
    });
    const [old, next] = [newAuthorities('old'), newAuthorities('next')];
    const renew = async (name: string, issuer: typeof old, trusted: readonly (typeof old)[], days: number): Promise<void> => {
      const write = (id: number, side: Side) => {
        const authorities = trusted.map((each) => each[side]);
        return directories.write(id, side, issuer[side].issue(`CN=${name}`, undefined, { until: inDays(days) }), authorities);
      };
      await Promise.all(ids.flatMap((id) => sides.map((side) => write(id, side))));
    };
    await renew('first', old, [old], 30);
    const env = { GROVE_CLIENT_TLS_REQUIRE: 'true' };
    await withCluster(
      {
        name: 'certificate-renewal',
        zooKeeper: true,
        stableLeader: true,
        env,
        envOf: (_dataDir, id) => ({ ...directories.environment(id), GROVE_CLIENT_WORKERS: id === 1 ? '1' : '0' }),
      },
      async (cluster) => {
        const startMs = performance.now();
        const ca = Buffer.concat([old.client.cert, next.client.cert]);
        let own = old.client.issue('CN=user');
        const options = (id: number) => ({
          endpoints: [cluster.endpoint(id)],
          tls: { ca, cert: own.cert, key: own.key },
          ...STALL_TOLERANT,
        });
        const first = await connect(options(1));
        await first.create('/load', 'x');
        await first.close();
        const load = new Load(options);
        await load.start();

        const ports = [
          ...ids.map((id) => cluster.endpoint(id)),
          ...ids.map((id) => cluster.peerAddress(id)),
          ...cluster.zooKeeperEndpoints(),
        ];
        const isShown = (name: string): Promise<unknown> =>
          until(`every port presents ${name}`, 15_000, async () => {
            const shown = await Promise.all(ports.map((port) => presentedSubject(port, own)));
            return shown.every((each) => each === `CN=${name}`);
          });
        const untilReported = (days: number): Promise<unknown> =>
          until(`the metric reports ${days} days`, 5_000, async () => {
            const reported = await Promise.all(ids.flatMap((id) => sides.map((side) => metricOf(cluster, id, side))));
            return reported.every((seconds) => Math.abs(seconds - inDays(days).getTime() / 1_000) < 60);
          });

        await isShown('first');
        await untilReported(30);
        await renew('second', old, [old], 60);
        await isShown('second');
        await untilReported(60);

        const young = next.client.issue('CN=user');
        await expect(connect({ ...options(1), tls: { ...young, ca }, connectTimeoutMs: 2_000 })).rejects.toThrow();
        await renew('third', old, [old, next], 70);
        await isShown('third');
        // From here on, new clients use certificates from the new CA.
        own = young;
        await renew('fourth', next, [old, next], 80);
        await isShown('fourth');
        await renew('fifth', next, [next], 90);
        await isShown('fifth');
        await untilReported(90);
        await until('enough new clients have connected', 15_000, () => load.newcomers > 30 || load.failures.length > 0);
        await load.stop();
        const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
        process.stdout.write(
          `${load.requests} requests, ${load.newcomers} new connections, ${load.failures.length} failures in ${seconds} s\n`,
        );
        expect(load.failures).toEqual([]);

        // A restarted replica can reconnect to its peers, which shows that they trust the new CA.
        const follower = await cluster.follower();
        await cluster.stopReplica(follower);
        cluster.startReplica(follower);
        await cluster.waitReady();
        await cluster.waitSameDigest();
        for (const id of ids) expect(logOf(cluster, id)).not.toMatch(/BEGIN|"level":"error"/);
      },
    );
  }, 60_000);

  test('replicas with expired certificates reconnect as soon as the certificates are renewed', async () => {
    const authority = new TestAuthority('CN=replicas');
    const write = (until: Date): Promise<unknown> =>
      Promise.all(ids.map((id) => directories.write(id, 'peer', authority.issue('CN=peer', undefined, { until }), [authority])));
    await write(inDays(30));
    const onlyPeers = (id: number) =>
      Object.fromEntries(Object.entries(directories.environment(id)).filter(([name]) => name.includes('PEER')));
    await withCluster({ name: 'certificate-expiry', envOf: (_dataDir, id) => onlyPeers(id) }, async (cluster) => {
      const endsAt = new Date(Math.ceil(Date.now() / 1_000) * 1_000 + 10_000);
      await write(endsAt);
      await until('short-lived certificates are in use', 10_000, async () => {
        const reported = await Promise.all(ids.map((id) => metricOf(cluster, id, 'peer')));
        return reported.every((seconds) => seconds === endsAt.getTime() / 1_000);
      });
      await until('each replica logs that its certificate has expired', 15_000, () =>
        ids.every((id) => logOf(cluster, id).includes('the peer certificate has expired')),
      );
      const client = await connect({ endpoints: cluster.endpoints() });
      await client.create('/on-connections-that-stand', '');

      const follower = await cluster.follower();
      const others = ids.filter((id) => id !== follower);
      await cluster.stopReplica(follower);
      cluster.startReplica(follower);
      await until('both sides log the connection failure', 10_000, () =>
        [follower, ...others].every((id) => /"level":"error".*"reason":"CERT_HAS_EXPIRED"/.test(logOf(cluster, id))),
      );
      const verbose = await fetch(cluster.httpUrl(follower, '/readyz?verbose'));
      expect([verbose.status, await verbose.text()]).toEqual([
        503,
        expect.stringMatching(/^\[-\]leader failed: no leader\n[^]*^\[\+\]peer certificate warning: expired at /m),
      ]);

      const renewedMs = performance.now();
      await write(inDays(30));
      await cluster.waitReady(ids, 15_000);
      process.stdout.write(`all are ready ${((performance.now() - renewedMs) / 1_000).toFixed(1)} s after the renewal\n`);
      await client.create('/on-new-connections', '');
      await client.close();
      await cluster.waitSameDigest();
      const text = await (await fetch(cluster.httpUrl(follower, '/readyz?verbose'))).text();
      expect(text).toMatch(/^\[\+\]peer certificate ok: valid until .* \(29 days\)$/m);
    });
  }, 60_000);
});
