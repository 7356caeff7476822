import { Bandwidth } from '../cluster/bandwidth';
import { FaultProxy, type Direction } from '../cluster/fault-proxy';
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
  protected readonly proxies: FaultProxy[] = [];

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
    await Promise.all(this.proxies.map((proxy) => proxy.close()));
  }

  /** Starts a proxy through which node `from` reaches node `to` at `address` (host:port). Returns the proxy's loopback port. */
  async listen(from: number, to: number, address: string): Promise<number> {
    const proxy = await FaultProxy.start(address, { toServer: this.direction(from, to), toClient: this.direction(to, from) });
    this.proxies.push(proxy);
    return proxy.port;
  }

  private direction(from: number, to: number): Direction {
    return { open: () => this.open(from, to), transmit: (data) => this.transmit(from, to, data) };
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
    const segment = await bandwidth.transmit(data);
    // Wait for the link again, because it may have been cut during the delay.
    await this.open(from, to);
    return segment;
  }
}
