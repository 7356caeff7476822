import type { PeerChannel, PeerEvents } from '@grove/engine';
import { PeerProcesses } from '@grove/engine/internal/consensus/peer-processes';
import { createMetrics, type Metrics } from '../telemetry';
import type * as nodeDns from 'node:dns';
import { once } from 'node:events';
import { connect, createServer, isIP, type AddressInfo, type Server as TcpServer, type Socket } from 'node:net';
import {
  Client,
  credentials,
  Metadata,
  Server,
  ServerCredentials,
  status,
  type ClientDuplexStream,
  type ServerDuplexStream,
  type ServiceError,
} from '@grpc/grpc-js';
import { manualTime } from '@grove/test-kit';
import type { PeerSettings } from '../configuration/configuration';
import { SystemRandom } from '../process/random';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { HoldingClock } from '../testing/holding-clock.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { encodeHello, pathOfChannel, peerChannels } from './peer-protocol';
import { PeerServer } from './peer-server';
import { GrpcPeerTransport } from './peer-transport';

const settings: PeerSettings = {
  redialMsMax: 200,
  // No test may depend on a keepalive to detect a failure.
  keepaliveMs: 3_600_000,
  keepaliveTimeoutMs: 5_000,
  backlogBytesMax: 8 * 1024 * 1024,
  tls: null,
};
const messageBytesMax = 16 * 1024 * 1024;

/** The peer transport and peer server of one replica. */
class Shell {
  readonly clock = new HoldingClock();
  readonly engine = new FakeEngine();
  readonly logger = new SilentLogger();
  readonly metrics: Metrics = createMetrics(() => null);
  readonly transport: GrpcPeerTransport;
  readonly server: PeerServer;

  constructor(
    readonly id: number,
    cluster = 'grove',
    events: PeerEvents | null = null,
    peer: PeerSettings = settings,
    incarnation = `i${id}`,
    process = `p${id}`,
  ) {
    const hello = { replica: id, cluster, incarnation, featureLevel: 1, process };
    const { engine, metrics } = this;
    this.transport = new GrpcPeerTransport(
      engine,
      () => hello,
      peer,
      messageBytesMax,
      this.clock,
      new SystemRandom(),
      metrics,
      (reached) => this.server.peerReached(reached),
    );
    const dialled = (from: number, dialer: string): void => this.transport.peerDialled(from, dialer);
    this.server = new PeerServer(events ?? engine, () => hello, peer, messageBytesMax, this.logger, metrics, dialled);
  }

  close(): void {
    this.transport.close();
    this.server.close();
    this.metrics.stop();
  }
}

describe('peers', () => {
  const open: { close(): void }[] = [];
  const shell = (id: number, cluster?: string): Shell => {
    const created = new Shell(id, cluster);
    open.push(created);
    return created;
  };

  afterEach(() => {
    for (const each of open.splice(0)) each.close();
    jest.useRealTimers();
  });

  async function connected(): Promise<{ a: Shell; b: Shell; port: number }> {
    const a = shell(1);
    const b = shell(2);
    const port = await b.server.listen('127.0.0.1', 0);
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    await a.engine.until(() => a.engine.connected.length === 3);
    return { a, b, port };
  }

  test('an incoming connection replaces a dial that is stuck before its TCP connection', async () => {
    let lookups = 0;
    const resolve = (): Promise<readonly string[]> => (++lookups === 1 ? new Promise(() => undefined) : Promise.resolve(['127.0.0.1']));
    const a = new Shell(1, 'grove', null, { ...settings, resolver: { resolve } });
    open.push(a);
    const b = shell(2);
    a.transport.setPeers([{ id: 2, address: `localhost:${await b.server.listen('127.0.0.1', 0)}` }]);
    b.transport.setPeers([{ id: 1, address: `127.0.0.1:${await a.server.listen('127.0.0.1', 0)}` }]);
    await a.engine.until(() => a.engine.connected.length === 3);
    // The first dial was replaced before its timeout, which would have been reported as a reset.
    expect({ lookups, resets: a.engine.resets }).toEqual({ lookups: 4, resets: [] });
  });

  test('each channel has its own connection, and messages arrive unchanged and in order', async () => {
    const { a, b } = await connected();
    expect(a.engine.connected.map(({ channel }) => channel).sort()).toEqual(['append', 'control', 'snapshot']);
    const large = new Uint8Array(5_000_000).fill(7);
    for (const channel of peerChannels) {
      a.transport.send(2, channel, Uint8Array.of(1, 2, 3));
      a.transport.send(2, channel, large);
      a.transport.send(2, channel, new Uint8Array(0));
    }
    await b.engine.until(() => b.engine.peerMessages.length === 9);
    for (const channel of peerChannels) {
      const bytes = b.engine.peerMessages
        .filter((message) => message.channel === channel && message.from === 1)
        .map((message) => message.bytes);
      expect(bytes.map(({ length }) => length)).toEqual([3, 5_000_000, 0]);
      expect(Buffer.from(bytes[0] ?? []).equals(Buffer.of(1, 2, 3))).toBe(true);
      expect(Buffer.from(bytes[1] ?? []).equals(large)).toBe(true);
    }
  });

  test("a replica with the same ID but another data directory does not displace the member's streams", async () => {
    const { a, b, port } = await connected();
    const ghost = new Shell(1, 'grove', null, settings, 'ghost');
    open.push(ghost);
    ghost.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    await ghost.engine.until(() => ghost.engine.connected.length === 3);
    ghost.transport.send(2, 'append', Uint8Array.of(1));
    a.transport.send(2, 'append', Uint8Array.of(2));
    await b.engine.until(() => b.engine.peerMessages.length === 2);
    const received = b.engine.peerMessages.map(({ bytes, incarnation }) => `${incarnation} ${bytes[0]}`);
    expect(received.sort()).toEqual(['ghost 1', 'i1 2']);
  });

  describe("verifying a dialer's identity at the member's address", () => {
    /** Creates a test replica that verifies the identity of connecting peers as the engine does. */
    function verifyingReplica(id: number, process = ''): Shell {
      const created = new Shell(id, 'grove', null, settings, `i${id}`, process);
      open.push(created);
      const processes = new PeerProcesses(created.transport, () => false);
      created.engine.onPeerHello = (from, dialler, onVerified) => processes.verify(from, dialler, onVerified);
      return created;
    }
    const expectDelivery = async (from: Shell, to: Shell, port?: number): Promise<void> => {
      from.transport.setPeers([{ id: to.id, address: `127.0.0.1:${port ?? (await to.server.listen('127.0.0.1', 0))}` }]);
    };
    const peerStatuses = ({ engine }: Shell): (string | undefined)[] => engine.connected.map(({ peerStatus }) => peerStatus);

    test('S61 a copy of a data directory is identified as a copy, and the original stays connected', async () => {
      const b = verifyingReplica(2, 'b');
      const a = verifyingReplica(1, 'a');
      await expectDelivery(b, a);
      const port = await b.server.listen('127.0.0.1', 0);
      await expectDelivery(a, b, port);
      await a.engine.until(() => a.engine.connected.length === 3);
      const copy = new Shell(1, 'grove', null, settings, 'i1', 'copy');
      open.push(copy);
      await expectDelivery(copy, b, port);
      await copy.engine.until(() => copy.engine.connected.length === 2);
      // The duplicate process (`copy`) can connect only on the control channel, and reconnects after a second.
      expect([copy.engine.connected.map(({ channel }) => channel), peerStatuses(copy)]).toEqual([
        ['control', 'control'],
        ['copy', 'copy'],
      ]);
      copy.close();
      a.transport.send(2, 'append', Uint8Array.of(7));
      await b.engine.until(() => b.engine.peerMessages.length === 1);
      expect([peerStatuses(a), a.engine.resets, copy.engine.resets]).toEqual([['counts', 'counts', 'counts'], [], []]);
    });

    test('an unreachable peer is recognized as soon as it becomes reachable', async () => {
      // Stop the server's timer that rechecks an unrecognized peer.
      jest.useFakeTimers(manualTime);
      const b = verifyingReplica(2, 'b');
      const a = verifyingReplica(1, 'a');
      const port = await freePort();
      await expectDelivery(b, a, port);
      await expectDelivery(a, b);
      await a.engine.until(() => a.engine.connected.length === 1);
      expect(peerStatuses(a)).toEqual(['unreached']);
      await a.server.listen('127.0.0.1', port);
      b.transport.redial(1);
      await a.engine.until(() => a.engine.connected.length === 4);
      expect(peerStatuses(a).slice(1)).toEqual(['counts', 'counts', 'counts']);
    });

    test('a new process at the address replaces the old one, which is no longer dialed', async () => {
      const b = verifyingReplica(2, 'b');
      const [old, young] = [verifyingReplica(1, 'old'), verifyingReplica(1, 'young')];
      const { server, port, unread } = await unreadingProxy();
      open.push({ close: () => server.close() });
      unread.target = await old.server.listen('127.0.0.1', 0);
      await expectDelivery(b, old, port);
      const own = await b.server.listen('127.0.0.1', 0);
      await expectDelivery(old, b, own);
      await old.engine.until(() => old.engine.connected.length === 3);
      await b.engine.until(() => b.engine.connected.length === 3);
      // Point the proxy at another server, as if the address now belonged to another machine. Existing connections stay open.
      unread.target = await young.server.listen('127.0.0.1', 0);
      await expectDelivery(young, b, own);
      await young.engine.until(() => young.engine.connected.length === 3);
      await b.engine.until(() => b.engine.connected.length === 6);
      b.transport.send(1, 'control', Uint8Array.of(5));
      await young.engine.until(() => young.engine.peerMessages.length === 1);
      await old.engine.until(() => peerStatuses(old).includes('copy'));
    });
  });

  test('received bytes include incomplete messages, exclude the control channel, and survive a reconnect', async () => {
    const { a, b, port } = await connected();
    a.transport.send(2, 'control', new Uint8Array(100));
    await b.engine.until(() => b.engine.peerMessages.length === 1);
    expect(b.server.receivedBytes(1)).toBe(0);
    a.transport.send(2, 'snapshot', new Uint8Array(95));
    await b.engine.until(() => b.engine.peerMessages.length === 2);
    a.transport.setPeers([]);
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    await a.engine.until(() => a.engine.connected.length === 6);
    expect(b.server.receivedBytes(1)).toBe(100);
    // The message exceeds the flow control window, so it cannot arrive in one read.
    a.transport.send(2, 'append', new Uint8Array(15_000_000));
    while (b.server.receivedBytes(1) === 100) await new Promise(setImmediate);
    expect(b.engine.peerMessages.length).toBe(2);
  });

  test('bulk traffic on one channel does not delay another', async () => {
    const { a, b } = await connected();
    const bulk = new Uint8Array(1_000_000);
    for (let i = 0; i < 7; i += 1) a.transport.send(2, 'snapshot', bulk);
    a.transport.send(2, 'control', Uint8Array.of(9));
    await b.engine.until(() => b.engine.peerMessages.some(({ channel }) => channel === 'control'));
    expect(b.engine.peerMessages.filter(({ channel }) => channel === 'snapshot').length).toBeLessThan(7);
  });

  test('a dead peer is detected in both directions without waiting for a timer, and is redialed', async () => {
    const { a, b, port } = await connected();
    b.transport.setPeers([{ id: 1, address: `127.0.0.1:${await a.server.listen('127.0.0.1', 0)}` }]);
    await b.engine.until(() => b.engine.connected.length === 3);
    a.clock.holdFromMs = 0;
    b.close();
    // Three outgoing and three incoming streams break.
    await a.engine.until(() => a.engine.resets.length >= 6);
    a.clock.holdFromMs = settings.redialMsMax + 1;
    // Refused redials are also reported as resets.
    await a.engine.until(() => a.engine.resets.length >= 8);
    a.engine.connected.length = 0;
    const again = shell(2);
    await again.server.listen('127.0.0.1', port);
    await a.engine.until(() => a.engine.connected.length === 3);
  });

  test('a refused connection is reported immediately, and its messages are dropped', async () => {
    const a = shell(1);
    const port = await freePort();
    a.clock.holdFromMs = 1;
    a.transport.setPeers([{ id: 3, address: `127.0.0.1:${port}` }]);
    a.transport.send(3, 'control', Uint8Array.of(1));
    await a.engine.until(() => a.engine.resets.length >= 1);
    expect(await a.metrics.registry.metrics()).toContain('grove_peer_messages_dropped_total{channel="control"} 1\n');
  });

  test.each<[string, readonly string[]]>([
    ['a refused connection', ['127.0.0.1']],
    ['a refusal at every address', ['127.0.0.1', '127.0.0.2']],
    ['a pod without an address', []],
  ])('after %s, the peer is dialled until it connects', async (_name, addresses) => {
    let found = addresses;
    const a = new Shell(1, 'grove', null, { ...settings, resolver: { resolve: () => Promise.resolve(found) } });
    open.push(a);
    const port = await freePort();
    a.transport.setPeers([{ id: 2, address: `pod.grove.test:${port}` }]);
    await a.engine.until(() => a.engine.resets.length >= 1);
    expect(a.transport.isUp(2)).toBe(false);
    found = ['127.0.0.1'];
    await shell(2).server.listen('127.0.0.1', port);
    await a.engine.until(() => a.engine.connected.length === 3);
    expect(a.transport.isUp(2)).toBe(true);
  });

  test('redial skips the backoff', async () => {
    const a = shell(1);
    const b = shell(2);
    const port = await freePort();
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    // Wait until the backoff has reached its maximum.
    await a.engine.until(() => a.engine.resets.length >= 7);
    a.clock.holdFromMs = 0;
    await b.server.listen('127.0.0.1', port);
    a.transport.redial(2);
    await a.engine.until(() => a.engine.connected.length === 3);
  });

  test('only the control stream of a dead peer is redialed, even if another stream broke first', async () => {
    const { a, b } = await connected();
    const reset = a.engine.onPeerReset.bind(a.engine);
    // Redial when the connection is reset, as the consensus module does when it loses its connection to the leader.
    a.engine.onPeerReset = (peer) => {
      reset(peer);
      a.transport.redial(peer);
    };
    b.close();
    await a.engine.until(() => a.engine.resets.length >= 8);
    const metrics = await a.metrics.registry.metrics();
    for (const channel of ['append', 'snapshot']) expect(metrics).toContain(`grove_peer_resets_total{channel="${channel}"} 1\n`);
  });

  test('an incoming connection from a peer triggers an immediate outgoing connection, regardless of the backoff', async () => {
    const a = new Shell(1, 'grove', null, { ...settings, redialMsMax: 60_000 });
    open.push(a);
    const b = shell(2);
    const port = await freePort();
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    await a.engine.until(() => a.engine.resets.length >= 8);
    a.clock.holdFromMs = 0;
    await b.server.listen('127.0.0.1', port);
    b.transport.setPeers([{ id: 1, address: `127.0.0.1:${await a.server.listen('127.0.0.1', 0)}` }]);
    await a.engine.until(() => a.engine.connected.length === 3);
  });

  test('an unresolvable hostname causes a reset, not a crash', async () => {
    const lookup = jest.spyOn(jest.requireActual<typeof nodeDns>('node:dns'), 'lookup');
    open.push({ close: () => lookup.mockRestore() });
    const fail = (name: string, _options: object, done: (error: Error) => void): unknown =>
      setImmediate(done, new Error(`getaddrinfo ENOTFOUND ${name}`));
    lookup.mockImplementation(fail as unknown as typeof nodeDns.lookup);
    const a = shell(1);
    a.transport.setPeers([{ id: 2, address: 'no-such-host.invalid:7420' }]);
    await a.engine.until(() => a.engine.resets.length >= 2);
    expect(a.transport.isUp(2)).toBe(false);
  });

  test('peers with another cluster name or the same replica ID are rejected', async () => {
    const b = shell(2);
    const port = await b.server.listen('127.0.0.1', 0);
    for (const rejectedPeer of [shell(1, 'other'), shell(2)]) {
      rejectedPeer.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
      await rejectedPeer.engine.until(() => rejectedPeer.engine.resets.length >= 2);
      expect(rejectedPeer.engine.connected).toEqual([]);
    }
    expect(await b.metrics.registry.metrics()).toMatch(/grove_connections_refused_total{port="peer",reason="peer_identity"} [1-9]/);
    expect(b.engine.peerMessages).toEqual([]);
    expect(b.logger.lines.map(({ fields }) => fields['reason'])).toEqual(
      expect.arrayContaining([
        "cluster name mismatch: the connecting peer has 'other', but this replica has 'grove'",
        'the connecting peer has the same replica ID (2) as this replica',
      ]),
    );
  });

  test.each(peerChannels)('a peer reconnects after the late hello of an abandoned dial has replaced its %s stream', async (channel) => {
    const { a, b, port } = await connected();
    const abandoned = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
    open.push(abandoned);
    const same = (bytes: Buffer): Buffer => bytes;
    const stream = abandoned.makeBidiStreamRequest(pathOfChannel[channel], same, same).resume();
    const ended = new Promise((resolve) => stream.on('status', resolve));
    stream.write(Buffer.from(encodeHello({ replica: 1, cluster: 'grove', incarnation: 'i1', featureLevel: 1, process: 'p1' })));
    await a.engine.until(() => a.engine.connected.length === 4);
    expect(await ended).toMatchObject({ code: status.OK });
    a.transport.send(2, channel, Uint8Array.of(5));
    await b.engine.until(() => b.engine.peerMessages.length === 1);
    // Closing a replaced stream must not be reported as a peer failure.
    expect(b.engine.resets).toEqual([]);
  });

  test('a peer that never reads uses bounded memory and is then disconnected', async () => {
    const a = shell(1);
    const { server, port, unread } = await unreadingProxy();
    const b = shell(2);
    unread.target = await b.server.listen('127.0.0.1', 0);
    open.push({ close: () => server.close() });
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    await a.engine.until(() => a.engine.connected.length === 3);
    unread.pause();
    const before = a.engine.resets.length;
    const message = new Uint8Array(1_000_000);
    for (let i = 0; i < 40; i += 1) a.transport.send(2, 'append', message);
    await a.engine.until(() => a.engine.resets.length > before);
    unread.end();
  });

  test('S52 a hostname is redialed after a DNS failure and after an address change', async () => {
    const name = 'replica-2.grove.test';
    const dns = jest.requireActual<typeof nodeDns>('node:dns');
    const real = dns.lookup.bind(dns);
    const lookup = jest.spyOn(dns, 'lookup');
    let address: string | null = null;
    type LookupCallback = (error: Error | null, addresses?: nodeDns.LookupAddress[]) => void;
    lookup.mockImplementation(((hostname: string, options: object, callback: LookupCallback) => {
      if (hostname !== name) return real(hostname, options, callback as never);
      return setImmediate(() => {
        if (address === null) callback(new Error(`getaddrinfo ENOTFOUND ${name}`));
        else callback(null, [{ address, family: 4 }]);
      });
    }) as unknown as typeof dns.lookup);
    try {
      const a = shell(1);
      const first = shell(2);
      const port = await first.server.listen('127.0.0.1', 0);
      a.transport.setPeers([{ id: 2, address: `${name}:${port}` }]);
      await a.engine.until(() => a.engine.resets.length >= 3);
      expect(a.engine.connected).toEqual([]);
      // Make the hostname resolve from now on.
      address = '127.0.0.1';
      await a.engine.until(() => a.engine.connected.length === 3);
      // The peer restarts at another address under the same hostname. The old address refuses connections.
      const second = shell(2);
      await second.server.listen('127.0.0.2', port);
      address = '127.0.0.2';
      first.close();
      await a.engine.until(() => a.engine.connected.length === 6);
      a.transport.send(2, 'append', Uint8Array.of(7));
      await second.engine.until(() => second.engine.peerMessages.length === 1);
    } finally {
      lookup.mockRestore();
    }
  });

  describe('slow lookups and slow links', () => {
    type Answer = (...addresses: string[]) => void;

    /** Replaces the resolver. `listen` also uses it, for IP addresses. */
    function stubLookups(onLookup: (answer: Answer) => void): void {
      const lookup = jest.spyOn(jest.requireActual<typeof nodeDns>('node:dns'), 'lookup');
      open.push({ close: () => lookup.mockRestore() });
      const stub = (name: string, options: unknown, done = options as (error: null, ...found: unknown[]) => void): void => {
        const entryOf = (address: string): nodeDns.LookupAddress => ({ address, family: 4 });
        if (isIP(name) === 0) onLookup((...addresses) => done(null, addresses.map(entryOf)));
        else process.nextTick(done, null, ...(done === options ? [name, 4] : [[entryOf(name)]]));
      };
      lookup.mockImplementation(stub);
    }

    /** Returns the lookups that are started from now on. Each stays pending until the test answers it. */
    function holdLookups(): Answer[] {
      const lookups: Answer[] = [];
      stubLookups((answer) => lookups.push(answer));
      return lookups;
    }

    test('the dial timeout excludes the lookup, and later dials use the last good address', async () => {
      const lookups = holdLookups();
      const [a, b] = [shell(1), shell(2)];
      const setTimer = jest.spyOn(a.clock, 'setTimer');
      a.transport.setPeers([{ id: 2, address: `slow.grove.test:${await b.server.listen('127.0.0.1', 0)}` }]);
      await until(() => lookups.length === 1);
      expect(setTimer.mock.calls.map(([delayMs]) => delayMs)).toEqual([0]);
      lookups[0]?.('127.0.0.1');
      await a.engine.until(() => a.engine.connected.length === 3);
      // The append and snapshot channels have connected while their shared lookup is still pending.
      expect({ lookups: lookups.length, resets: a.engine.resets }).toEqual({ lookups: 2, resets: [] });
    });

    test('S52 a replica that has moved is not reported as a copy because of its last good address', async () => {
      const lookups = holdLookups();
      const [b, old, moved] = [
        shell(2),
        new Shell(1, 'grove', null, settings, 'i1', 'old'),
        new Shell(1, 'grove', null, settings, 'i1', 'new'),
      ];
      open.push(old, moved);
      const port = await old.server.listen('127.0.0.1', 0);
      await moved.server.listen('127.0.0.2', port);
      b.transport.setPeers([{ id: 1, address: `moving.grove.test:${port}` }]);
      await until(() => lookups.length === 1);
      lookups[0]?.('127.0.0.1');
      await b.engine.until(() => b.engine.connected.length === 3);
      b.transport.peerDialled(1, 'new');
      const clearTimer = jest.spyOn(b.clock, 'clearTimer');
      const found = new Promise((resolve) => b.transport.identify(1, resolve));
      // Identify clears its timer after the lookup, the TCP handshake and the response of the old process.
      await until(() => clearTimer.mock.calls.length >= 3);
      lookups[1]?.('127.0.0.2');
      expect(await found).toMatchObject({ process: 'new' });
    });

    test('a name with several addresses is redialed at the next one if the first leads to another cluster', async () => {
      stubLookups((answer) => answer('127.0.0.1', '127.0.0.2', '127.0.0.3'));
      const a = shell(1);
      const port = await shell(2, 'other').server.listen('127.0.0.1', 0);
      await shell(2).server.listen('127.0.0.3', port);
      a.transport.setPeers([{ id: 2, address: `several.grove.test:${port}` }]);
      await a.engine.until(() => a.engine.connected.length === 3);
    });

    test('a connection stays up while a message takes many keepalive timeouts to arrive', async () => {
      jest.useFakeTimers(manualTime);
      const pinging = { ...settings, keepaliveMs: 2_000 };
      const [a, b] = [new Shell(1, 'grove', null, pinging), new Shell(2, 'grove', null, pinging)];
      open.push(a, b);
      const target = await b.server.listen('127.0.0.1', 0);
      /** The bytes from `a` that the link has not delivered yet, per connection. */
      const links: { queued: Buffer; readonly upstream: Socket }[] = [];
      let isSlow = false;
      const proxy = createServer((socket) => {
        const link = { queued: Buffer.alloc(0), upstream: connect(target, '127.0.0.1') };
        links.push(link);
        for (const each of [socket, link.upstream]) each.setNoDelay().on('error', () => undefined);
        link.upstream.pipe(socket);
        socket.on('data', (chunk: Buffer) => (isSlow ? (link.queued = Buffer.concat([link.queued, chunk])) : link.upstream.write(chunk)));
      });
      open.push({ close: () => proxy.close() });
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      a.transport.setPeers([{ id: 2, address: `127.0.0.1:${(proxy.address() as AddressInfo).port}` }]);
      for (let ms = 0; a.engine.connected.length < 3; ms++) await passTime(ms === 0 ? 1 : 0);
      isSlow = true;
      a.transport.send(2, 'append', new Uint8Array(4_000_000));
      // At 1 Mbit/s, the message and the pings behind it take 32 s.
      while (b.engine.peerMessages.length === 0 && a.engine.resets.length + b.engine.resets.length === 0) {
        for (const link of links) {
          link.upstream.write(link.queued.subarray(0, 31_250));
          link.queued = link.queued.subarray(31_250);
        }
        await passTime(250);
      }
      expect([...a.engine.resets, ...b.engine.resets]).toEqual([]);
    });
  });

  test('an incoming connection from a grpc-js client is accepted, or rejected with an error message', async () => {
    const b = shell(2);
    const port = await b.server.listen('127.0.0.1', 0);
    const dial = (
      cluster: string,
    ): { stream: ClientDuplexStream<Buffer, Buffer>; accepted: Promise<unknown>; failure: Promise<ServiceError> } => {
      const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
      open.push({ close: () => client.close() });
      const same = (bytes: Buffer): Buffer => bytes;
      const stream = client.makeBidiStreamRequest(pathOfChannel.append, same, same);
      stream.on('data', () => undefined);
      stream.write(Buffer.from(encodeHello({ replica: 1, cluster, incarnation: 'old', featureLevel: 1, process: 'p1' })));
      const failure = new Promise<ServiceError>((resolve) => stream.on('error', resolve));
      return { stream, accepted: new Promise((resolve) => stream.on('metadata', resolve)), failure };
    };
    const good = dial('grove');
    await good.accepted;
    good.stream.write(Buffer.alloc(3_000_000, 5));
    await b.engine.until(() => b.engine.peerMessages.length === 1);
    expect(b.engine.peerMessages[0]?.bytes.length).toBe(3_000_000);
    expect(await dial('other').failure).toMatchObject({
      code: status.FAILED_PRECONDITION,
      details: "cluster name mismatch: the connecting peer has 'other', but this replica has 'grove'",
    });
    // The error message truncates this name in the middle of a UTF-16 surrogate pair.
    const unicodeFailure = await dial(`${'a'.repeat(63)}\u{1f600}`).failure;
    expect(unicodeFailure).toMatchObject({
      code: status.FAILED_PRECONDITION,
      details: `cluster name mismatch: the connecting peer has '${'a'.repeat(63)}\ufffd', but this replica has 'grove'`,
    });
    good.stream.cancel();
    await b.engine.until(() => b.engine.resets.length === 1);
  });

  test('connects to a peer that runs a grpc-js server, and reconnects after being rejected', async () => {
    const received: Buffer[] = [];
    let isWelcome = false;
    const server = new Server({ 'grpc.max_receive_message_length': -1 });
    const accept = (stream: ServerDuplexStream<Buffer, Buffer>): void => {
      stream.on('data', (message: Buffer) => {
        received.push(message);
        if (!isWelcome) stream.emit('error', { code: status.FAILED_PRECONDITION, details: 'not now' });
        else if (received.length === 1) stream.sendMetadata(new Metadata());
      });
      stream.on('error', () => undefined);
    };
    const same = (bytes: Buffer): Buffer => bytes;
    const asBytes = { requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same };
    const method = { path: pathOfChannel.control, requestStream: true, responseStream: true, ...asBytes };
    server.addService({ Control: method }, { Control: accept });
    const port = await new Promise<number>((resolve) =>
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_error, bound) => resolve(bound)),
    );
    open.push({ close: () => server.forceShutdown() });
    const a = shell(1);
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    await a.engine.until(() => a.engine.resets.length >= 2);
    expect(a.engine.connected).toEqual([]);
    received.length = 0;
    isWelcome = true;
    await a.engine.until(() => a.engine.connected.some(({ channel }) => channel === 'control'));
    // The message is about ten times the size of HTTP/2's initial flow control window.
    const large = Buffer.alloc(700_000, 3);
    a.transport.send(2, 'control', large);
    a.transport.send(2, 'control', Uint8Array.of(1));
    await until(() => received.length === 3);
    expect(received[1]?.equals(large)).toBe(true);
    expect(received[2]).toEqual(Buffer.of(1));
  });

  test('removed peers are disconnected', async () => {
    const { a, b } = await connected();
    a.transport.setPeers([]);
    await b.engine.until(() => b.engine.resets.length === 3);
    a.transport.send(2, 'control' satisfies PeerChannel, Uint8Array.of(1));
    expect(a.engine.resets).toEqual([]);
    expect(await a.metrics.peerConnections.get()).toMatchObject({ values: [{ value: 0 }, { value: 0 }, { value: 0 }] });
  });
});

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 10_000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error('timed out waiting for the condition');
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
}

/** Advances the fake timers, and then lets the sockets deliver what was sent. */
async function passTime(ms: number): Promise<void> {
  jest.advanceTimersByTime(ms);
  for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
}

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer();
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' && address !== null ? address.port : 0));
    });
  });
}

/** A TCP proxy that can be told to stop reading. */
async function unreadingProxy(): Promise<{ server: TcpServer; port: number; unread: { target: number; pause(): void; end(): void } }> {
  const sockets: Socket[] = [];
  const unread = {
    target: 0,
    pause: (): void => sockets.forEach((socket) => void socket.unpipe().pause()),
    end: (): void => sockets.forEach((socket) => void socket.destroy()),
  };
  const server = createServer((socket) => {
    const upstream = connect(unread.target, '127.0.0.1');
    for (const each of [socket, upstream]) each.on('error', () => undefined);
    socket.pipe(upstream).pipe(socket);
    sockets.push(socket, upstream);
  });
  const port = await new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : 0);
    });
  });
  return { server, port, unread };
}
