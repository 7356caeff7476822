import { run } from '@grove/cli/internal/program';
import { encodeControl, rpcNameOf, unaryKinds } from '@grove/wire';
import type { GroveCluster } from '../cluster/grove-cluster';
import { processUsage } from '../cluster/server-process';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { mutated } from './mutation';
import { SeededRandom } from '@grove/test-kit';
import { recordedConnection, sendBody, sendMessages, sendRaw } from './socket-senders';
import { expectThat } from './target';
import { operationsOf, peerMessages, sessionFrame } from './wire-targets';
import { tuningEnvironment } from '../cluster/tuning';

/** The target name on the command line. */
export const SOCKETS = 'sockets';

/**
 * Shortens the keepalive timers. If a client disappears with an open stream, the replica detects that only through keepalive
 * pings; these values reduce the detection time from 30 s to 3 s.
 */
export const SOCKET_ENVIRONMENT = tuningEnvironment({ client: { keepaliveMs: 2_000, keepaliveTimeoutMs: 1_000 } });

/** Maximum memory growth of the replica during fuzzing. */
const HELD_BYTES_MAX = 200 * 1024 * 1024;
/** The number of inputs in flight at once. Inputs are sent concurrently so that their timeouts overlap. */
const CONCURRENCY = 8;
const SETTLED_MS = 20_000;
const COORDINATION = '/grove.v1.CoordinationService';
const SESSION = `${COORDINATION}/Session`;
const UNARY = [...unaryKinds.map(rpcNameOf), 'OpenSession', 'Watch'].map((name) => `${COORDINATION}/${name}`);
const PEER = ['Control', 'Append', 'Snapshot'].map((name) => `/grove.peer.v1.PeerService/${name}`);
/** Fuzzed peer messages use the replica ID of a non-member, because a member may legitimately stop a replica by announcing a digest. */
const NON_MEMBER_ID = 9;
const REQUESTS = [
  'GET /metrics HTTP/1.1\r\nhost: a\r\n\r\n',
  'GET /status?x=%00 HTTP/1.1\r\nhost: a\r\ncontent-length: 5\r\n\r\nhello',
  'POST /readyz HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n',
  `HEAD /livez HTTP/1.0\r\n${'x: y\r\n'.repeat(200)}\r\n`,
].map(bytesOf);
const JSON_REQUESTS = [
  ['GetData', 'application/json', '{"path": "/kept", "call": {"consistency": "CONSISTENCY_LOCAL", "minZxid": "1"}}'],
  ['Create', 'application/json', '{"path": "/kept/json-", "data": "eA==", "sequential": true, "acl": [{"rights": 31}]}'],
  ['MultiRead', 'application/json', '{"parts": [{"getData": {"path": "/"}}, {"exists": {"path": "/a"}}]}'],
  ['Watch', 'application/json', '{"path": "/", "recursive": true, "types": ["EVENT_TYPE_NODE_CREATED", 2]}'],
  ['Watch', 'application/connect+json', '\0\0\0\0\x0d{"path": "/"}'],
  ['Session', 'application/connect+proto', '\0\0\0\0\x02\x0a\0\x01\0\0\0\0'],
].map(([method = '', type = '', body = '']) =>
  bytesOf(
    `POST ${COORDINATION}/${method} HTTP/1.1\r\nhost: a\r\ncontent-type: ${type}\r\nconnect-timeout-ms: 200\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
  ),
);
/**
 * The CLI commands to mutate. They use a dedicated znode, because a mutated command may revoke the permissions on the znode that it
 * operates on.
 */
const COMMANDS = [
  'create /cli x',
  'get /commands',
  'set /commands y -v 0',
  'ls -R /',
  'stat /commands',
  'multi [{"op":"check","path":"/commands","version":3}]',
  'acl set /commands world:anyone:cdrwa',
  'quota list /',
  'ephemerals',
  '--output json status',
  'rm /cli -v 7',
].map((line) => bytesOf(line.split(' ').join('\n')));

interface EntryPoint {
  readonly name: string;
  readonly bases: readonly Uint8Array[];
  send(input: Uint8Array, random: SeededRandom): Promise<void>;
}

export interface SocketFinding {
  readonly protocol: string;
  readonly seed: number;
  readonly error: unknown;
}

/** Sends corrupted input to every port of a running replica. The seed determines the inputs but not their timing. */
export class SocketFuzz {
  private constructor(
    private readonly cluster: GroveCluster,
    private readonly victim: number,
    private readonly entryPoints: readonly EntryPoint[],
    private readonly heldBefore: number,
    private readonly pids: readonly number[],
  ) {}

  static async make(cluster: GroveCluster, victim: number): Promise<SocketFuzz> {
    const writer = new UnaryClient(cluster.endpoint(victim));
    await writer.create('/kept');
    await writer.create('/commands');
    writer.close();
    const client = cluster.endpoint(victim);
    const peer = cluster.peerAddress(victim);
    const http = new URL(cluster.httpUrl(victim, '/')).host;
    const hello = encodeControl({
      type: 'hello',
      replica: NON_MEMBER_ID,
      cluster: 'grove',
      incarnation: 'x',
      featureLevel: 0,
      process: 'p',
    });
    const frames = [sessionFrame([], true), ...operationsOf(1).map((operation) => sessionFrame([operation], false))];
    const entryPoints: readonly EntryPoint[] = [
      {
        name: 'client connection',
        bases: [
          await recordedConnection(client, SESSION, frames.slice(0, 4)),
          await recordedConnection(client, UNARY[0] ?? '', operationsOf(1).slice(0, 1)),
          new Uint8Array(0),
        ],
        send: (input) => sendRaw(client, input),
      },
      { name: 'JSON over HTTP', bases: JSON_REQUESTS, send: (input) => sendRaw(client, input) },
      { name: 'session frames', bases: frames, send: (input) => sendMessages(client, SESSION, [frames[0] ?? input, input]) },
      { name: 'unary requests', bases: operationsOf(2), send: (input, random) => sendMessages(client, pick(UNARY, random), [input]) },
      {
        name: 'gRPC message framing',
        bases: [framed(frames[0] ?? hello), Uint8Array.of(0, 0xff, 0xff, 0xff, 0xff, 1, 2, 3), Uint8Array.of(1, 0, 0, 0, 4, 1, 2, 3, 4)],
        send: (input, random) => {
          const [address, methods] = random.below(2) === 0 ? [client, [SESSION, ...UNARY]] : [peer, PEER];
          return sendBody(address, pick(methods, random), [input, new Uint8Array(random.below(2) * 64 * 1024)]);
        },
      },
      {
        name: 'peer connection',
        bases: [await recordedConnection(peer, PEER[0] ?? '', [hello, ...peerMessages().slice(1, 3)])],
        send: (input) => sendRaw(peer, input),
      },
      {
        name: 'peer messages',
        bases: [hello, ...peerMessages()],
        send: (input, random) => sendMessages(peer, pick(PEER, random), random.below(4) === 0 ? [input] : [hello, input]),
      },
      { name: 'HTTP', bases: REQUESTS, send: (input) => sendRaw(http, input) },
      { name: 'the command line', bases: COMMANDS, send: (input) => command(client, input) },
    ];
    return new SocketFuzz(cluster, victim, entryPoints, residentBytes(cluster, victim), cluster.pids);
  }

  /** Sends `inputs` inputs to each entry point, then checks that the replica has not crashed, serves requests and has leaked nothing. */
  async seed(seed: number, inputs: number): Promise<SocketFinding | null> {
    let at = 'all entry points';
    try {
      for (const entryPoint of this.entryPoints) {
        at = entryPoint.name;
        const random = new SeededRandom(seed);
        for (let sent = 0; sent < inputs; sent += CONCURRENCY) {
          await Promise.all(
            Array.from({ length: Math.min(CONCURRENCY, inputs - sent) }, () =>
              entryPoint.send(mutated(pick(entryPoint.bases, random), pick(entryPoint.bases, random), random), random),
            ),
          );
        }
        expectThat(this.cluster.pids.join() === this.pids.join(), 'a replica exited');
      }
      await this.settled();
      return null;
    } catch (error) {
      return { protocol: at, seed, error };
    }
  }

  private async settled(): Promise<void> {
    const { cluster, victim } = this;
    await cluster.waitReady(cluster.ids, SETTLED_MS);
    const client = new UnaryClient(cluster.endpoint(victim));
    try {
      await until(
        'a valid read succeeds',
        SETTLED_MS,
        async () => (await client.getData('/kept', { consistency: 'CONSISTENCY_LINEARIZABLE' })).zxid > 0,
      );
      await until(
        'writes are acknowledged',
        SETTLED_MS,
        async () => (await client.call<{ readonly zxid: number }>('Create', { path: '/kept/after-', sequential: true })).zxid > 0,
      );
    } finally {
      client.close();
    }
    await until('all connections are closed', SETTLED_MS, async () => (await cluster.status(victim)).connections === 0);
    const held = residentBytes(cluster, victim) - this.heldBefore;
    expectThat(held < HELD_BYTES_MAX, `memory grew by ${held} bytes`);
  }
}

function pick<T>(list: readonly T[], random: SeededRandom): T {
  const picked = list[random.below(list.length)];
  if (picked === undefined) throw new Error('nothing to pick from');
  return picked;
}

function bytesOf(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text));
}

function framed(message: Uint8Array): Uint8Array {
  const bytes = Buffer.alloc(5 + message.length);
  bytes.writeUInt32BE(message.length, 1);
  bytes.set(message, 5);
  return new Uint8Array(bytes);
}

function residentBytes(cluster: GroveCluster, id: number): number {
  return processUsage(cluster.pid(id))?.residentBytes ?? 0;
}

/** Runs the CLI with mutated arguments. It must return a documented exit code and print no stack trace. */
async function command(endpoint: string, input: Uint8Array): Promise<void> {
  const args = Buffer.from(input.subarray(0, 2048)).toString('utf8').split('\n').slice(0, 40);
  // Skip commands that access files or run until interrupted.
  if (args.some((arg) => /^(im|ex)port|^watch|^-w|tls|endpoints|^-e|@/i.test(arg))) return;
  let output = '';
  const note = (text: string): void => {
    output += text;
  };
  const code = await run(
    ['--timeout', '2', ...args],
    { GROVE_ENDPOINTS: endpoint },
    {
      out: () => undefined,
      note,
      progress: () => undefined,
      isInteractive: false,
      readStdin: () => Promise.resolve(new Uint8Array(0)),
      interrupted: new Promise(() => undefined),
    },
  );
  expectThat(code === 0 || code === 1 || code === 2, `exit code ${code}`);
  expectThat(!/\n\s+at .*:\d+:\d+/.test(output), `a stack trace: ${output}`);
}

export function describeSocketFinding({ protocol, seed, error }: SocketFinding): string {
  const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `${protocol}: ${reason}\nreproduce with: npm run fuzz -- --target ${SOCKETS} --from ${seed} --seeds 1`;
}
