import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from './ports';
import { ServerProcess } from './server-process';
import { FatalProbeError, until } from './until';

const START_MS = 90_000;
const ACCESS_KEY = 'test-access-key';
const SECRET_KEY = 'test-secret-key';

/** SeaweedFS is in conda-forge's `seaweedfs` package. */
export const hasSeaweed = spawnSync('weed', ['version']).status === 0;

/** A SeaweedFS server on loopback. Clients need the credentials in `environment`; the test itself needs none. */
export class S3Server {
  /** Also keeps the AWS SDK from reading the user's files and from contacting the instance metadata service or a proxy. */
  static readonly environment = {
    AWS_ACCESS_KEY_ID: ACCESS_KEY,
    AWS_SECRET_ACCESS_KEY: SECRET_KEY,
    AWS_SESSION_TOKEN: '',
    AWS_PROFILE: '',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_EC2_METADATA_DISABLED: 'true',
    no_proxy: '*',
  };

  private constructor(
    private readonly process: ServerProcess,
    /** HOST:PORT of the S3 API. */
    readonly address: string,
    private readonly filer: string,
  ) {}

  /** Resolves after the bucket accepts writes. */
  static async start(directory: string, bucket: string): Promise<S3Server> {
    mkdirSync(directory, { recursive: true });
    const config = join(directory, 's3.json');
    const credentials = [{ accessKey: ACCESS_KEY, secretKey: SECRET_KEY }];
    writeFileSync(config, JSON.stringify({ identities: [{ name: 'test', credentials, actions: ['Read', 'Write', 'List'] }] }));
    const flags = ['s3', 'filer', 'master', 'volume'].flatMap((part) => [`-${part}.port`, `-${part}.port.grpc`]);
    const ports = await freePorts(flags.length);
    const args = [
      ...['-logtostderr', 'server', '-s3', `-dir=${directory}`, `-s3.config=${config}`],
      ...['-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-master.telemetry=false', '-s3.port.iceberg=0', '-master.peers=none'],
      ...['-filer.localSocket=filer.sock', '-s3.localSocket=s3.sock'],
      ...['-master.volumeSizeLimitMB=256', '-volume.max=32', '-volume.minFreeSpace=0'],
      ...flags.map((flag, n) => `${flag}=${String(ports[n])}`),
    ];
    const process = new ServerProcess({ name: 'SeaweedFS', file: 'weed', args, cwd: directory, logFile: join(directory, 'weed.log') });
    const server = new S3Server(process, `127.0.0.1:${String(ports[0])}`, `http://127.0.0.1:${String(ports[2])}/buckets`);
    try {
      await until('SeaweedFS accepts writes', START_MS, async () => {
        if (process.exitStatus !== null) throw new FatalProbeError(`SeaweedFS exited:\n${process.logTail()}`);
        await fetch(`http://${server.address}/status`);
        await server.write(`s3://${bucket}/ready`, Buffer.from('ready'));
        return true;
      });
    } catch (error) {
      await server.stop();
      throw error;
    }
    return server;
  }

  /** Returns the URLs of the objects directly under a URL, in order. */
  async list(url: string): Promise<string[]> {
    const response = await this.request(`${url}/?limit=100000`, { headers: { accept: 'application/json' } });
    const { Entries } = (await response.json()) as { Entries: readonly { FullPath: string }[] | null };
    return (Entries ?? []).map(({ FullPath }) => FullPath.replace('/buckets/', 's3://')).sort();
  }

  async read(url: string): Promise<Buffer> {
    return Buffer.from(await (await this.request(url, {})).arrayBuffer());
  }

  async write(url: string, body: Buffer): Promise<void> {
    await this.request(url, { method: 'PUT', body });
  }

  async delete(url: string): Promise<void> {
    await this.request(url, { method: 'DELETE' });
  }

  /** Makes the server hang, or continue. */
  setPaused(isPaused: boolean): void {
    this.process.signal(isPaused ? 'SIGSTOP' : 'SIGCONT');
  }

  async stop(): Promise<void> {
    await this.process.stop('SIGKILL', START_MS);
  }

  /** Sends a request to SeaweedFS's own file API, which shows each bucket as a directory. */
  private async request(url: string, init: RequestInit): Promise<Response> {
    const response = await fetch(url.replace('s3:/', this.filer), init);
    if (!response.ok) throw new Error(`${init.method ?? 'GET'} ${url} failed with HTTP status ${response.status}`);
    return response;
  }
}
