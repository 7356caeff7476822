import { connect, type Socket } from 'node:net';
import type { ZooKeeperRequest, ZooKeeperResult } from '@grove/zookeeper-wire';
import { TestConnection, type Reply } from '@grove/zookeeper-wire/testing/test-connection';

/** The same credential is the superuser's in ZooKeeper and in Grove. */
const CREDENTIAL = Buffer.from('super:secret');
const SILENCE_MS = 60_000;

/** A superuser's ZooKeeper session on one connection. It does not reconnect, and it sends no pings. */
export class Session {
  private constructor(
    private readonly endpoint: string,
    readonly id: bigint,
    readonly timeoutMs: number,
    private readonly socket: Socket,
    private readonly connection: TestConnection,
  ) {}

  static async open(endpoint: string, timeoutMs: number): Promise<Session> {
    const [host = '', port = ''] = endpoint.split(':');
    const socket = connect({ host, port: Number(port), noDelay: true, timeout: SILENCE_MS });
    const connection = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (bytes: Buffer) => connection.take(bytes));
    socket.on('error', () => undefined);
    socket.on('timeout', () => socket.destroy(new Error(`no traffic for ${SILENCE_MS} ms`)));
    socket.on('close', () => connection.closed());
    const response = await connection.connect({ timeoutMs });
    const session = new Session(endpoint, response.sessionId, response.timeoutMs, socket, connection);
    await session.send({ type: 'auth', scheme: 'digest', proof: CREDENTIAL });
    return session;
  }

  get isConnected(): boolean {
    return !this.socket.destroyed;
  }

  /** Resolves to null if the connection is lost. */
  send(request: ZooKeeperRequest): Promise<Reply | null> {
    return this.isConnected ? this.connection.request(request) : Promise.resolve(null);
  }

  /** Throws unless the request succeeds. */
  async call(request: ZooKeeperRequest): Promise<{ readonly zxid: number; readonly result: ZooKeeperResult }> {
    const reply = await this.send(request);
    if (reply === null) {
      const cause = this.socket.errored?.message ?? 'closed by the server';
      throw new Error(`${request.type} failed: the connection to ${this.endpoint} was lost (${cause})`);
    }
    if (reply.result === null) throw new Error(`${request.type} failed: error ${reply.error}`);
    return { zxid: reply.zxid, result: reply.result };
  }

  /** Drops the connection and leaves the session open. */
  disconnect(): void {
    this.socket.destroy();
  }
}
