import { createServer, connect, type Server, type Socket } from 'node:net';
import { Bandwidth } from '../cluster/bandwidth';
import { SEGMENT_BYTES } from '../cluster/ethernet-sockets';
import { Holds } from './holds';
import { keyOf, type Link, type Network } from './network';

interface Limit {
  readonly matches: (from: number, to: number) => boolean;
  readonly kilobits: number;
  readonly bandwidth: Bandwidth;
}

/**
 * TCP proxies between numbered nodes, one per ordered pair. While a link is cut, its proxy delays data, new connections and the closing of
 * connections. A slow link delays data. The proxies never drop data, because on a real network TCP would eventually retransmit it.
 */
export class LinkProxies implements Network {
  private readonly waiting: (() => void)[] = [];
  private readonly cuts = new Holds<string>((_, isCut) => {
    if (!isCut) for (const go of this.waiting.splice(0)) go();
  });
  /** In ascending order of bandwidth. */
  private limits: readonly Limit[] = [];
  private readonly sockets = new Set<Socket>();
  private readonly servers: Server[] = [];
  /** Whether any proxy has accepted a connection. */
  protected isUsed = false;

  cut(links: readonly Link[]): () => void {
    return this.cuts.acquire(links.map(keyOf));
  }

  slow(id: number, kilobits: number): () => void {
    return this.throttle((from) => from === id, kilobits);
  }

  slowTo(id: number, kilobits: number): () => void {
    return this.throttle((_, to) => to === id, kilobits);
  }

  /** Limits one direction between two nodes to `kilobits` per second, until the returned function is called. */
  slowLink(link: Link, kilobits: number): () => void {
    return this.throttle((from, to) => from === link[0] && to === link[1], kilobits);
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await Promise.all(this.servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }

  /** Starts a proxy through which node `from` reaches node `to` at `address` (host:port). Returns the proxy's loopback port. */
  listen(from: number, to: number, address: string): Promise<number> {
    const [host = '', port = ''] = address.split(':');
    const server = createServer({ allowHalfOpen: true }, (downstream) => void this.join(downstream, from, to, host, Number(port)));
    this.servers.push(server);
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen(0, '127.0.0.1', () => {
        const bound = server.address();
        if (typeof bound === 'object' && bound !== null) resolve(bound.port);
        else reject(new Error('the proxy is not listening on a TCP port'));
      });
    });
  }

  private async join(downstream: Socket, from: number, to: number, host: string, port: number): Promise<void> {
    downstream.pause();
    this.isUsed = true;
    this.keep(downstream);
    // Wait until the link is open in both directions, because a TCP handshake needs both.
    await this.open(from, to);
    await this.open(to, from);
    if (downstream.destroyed) return;
    const upstream = connect({ host, port, allowHalfOpen: true });
    this.keep(upstream);
    this.forward(downstream, upstream, from, to);
    this.forward(upstream, downstream, to, from);
  }

  private keep(socket: Socket): void {
    socket.setNoDelay(true);
    // Errors are handled by the `close` listener.
    socket.on('error', () => undefined);
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
  }

  private forward(source: Socket, sink: Socket, from: number, to: number): void {
    let before = Promise.resolve();
    const inTurn = (step: () => Promise<void> | void): void => {
      before = before.then(step);
    };
    source.on('data', (piece: Buffer) => {
      source.pause();
      inTurn(async () => {
        for (let rest = piece; rest.length > 0 && !sink.destroyed;) {
          const segment = await this.transmit(from, to, rest);
          rest = rest.subarray(segment.length);
          if (!sink.write(segment) && !sink.destroyed) await new Promise((resolve) => sink.once('drain', resolve).once('close', resolve));
        }
        source.resume();
      });
    });
    source.once('end', () => inTurn(() => this.open(from, to).then(() => void sink.end())));
    source.once('close', () => inTurn(() => this.open(from, to).then(() => void sink.destroy())));
    source.resume();
  }

  /** Resolves once the link from `from` to `to` is not cut. */
  private async open(from: number, to: number): Promise<void> {
    while (this.cuts.has(keyOf([from, to]))) await new Promise<void>((resolve) => this.waiting.push(resolve));
  }

  /** The matching links share the bandwidth. If limits overlap, the lowest applies. */
  private throttle(matches: (from: number, to: number) => boolean, kilobits: number): () => void {
    const limit = { matches, kilobits, bandwidth: new Bandwidth() };
    limit.bandwidth.limit(kilobits);
    this.limits = [...this.limits, limit].sort((a, b) => a.kilobits - b.kilobits);
    return () => {
      this.limits = this.limits.filter((each) => each !== limit);
      limit.bandwidth.limit(Infinity);
    };
  }

  /** Waits until the start of `data` has crossed the link, and returns that part. */
  private async transmit(from: number, to: number, data: Buffer): Promise<Buffer> {
    await this.open(from, to);
    const bandwidth = this.limits.find(({ matches }) => matches(from, to))?.bandwidth;
    if (bandwidth === undefined) return data;
    const segment = await new Promise<Buffer>((resolve) => bandwidth.send(data.subarray(0, SEGMENT_BYTES), resolve, () => undefined));
    // Wait for the link again, because it may have been cut during the delay.
    await this.open(from, to);
    return segment;
  }
}
