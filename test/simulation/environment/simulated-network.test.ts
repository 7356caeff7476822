import type { PeerChannel, PeerIdentity, PeerStatus, PeerTransport } from '@grove/engine';
import { Bottleneck } from './bottleneck';
import { EventQueue } from './event-queue';
import { SeededRandom } from '@grove/test-kit';
import { SimulatedNetwork, type NetworkPlan, type NetworkProcess } from './simulated-network';

const plan: NetworkPlan = { delayMsMin: 1, delayMsMax: 5, lateChance: 0.1, lateMs: 50, keepaliveMs: 1_000, redialBackoffMs: 100 };

interface Seen {
  readonly process: NetworkProcess & { alive: boolean };
  readonly port: PeerTransport;
  readonly messages: number[];
  readonly notifications: string[];
}

function setUp(seed: number) {
  const queue = new EventQueue();
  const unreachable = new Set<string>();
  const network = new SimulatedNetwork(queue, new SeededRandom(seed), plan, {
    onSend: () => {},
    onUnreachable: (from, to) => unreachable.add(`${from} to ${to}`),
  });
  const join = (id: number): Seen => {
    const messages: number[] = [];
    const notifications: string[] = [];
    const process = {
      id,
      alive: true,
      pausedUntilMs: 0,
      run: (action: () => void) => action(),
      peerEvents: {
        onPeerHello: (_from: number, _dialler: PeerIdentity, onVerified: (peerStatus: PeerStatus) => void) => onVerified('counts'),
        onPeerMessage: (_from: number, _channel: PeerChannel, bytes: Uint8Array) => void messages.push(bytes[0] ?? 0),
        onPeerConnected: (peer: number, channel: PeerChannel) => void notifications.push(`connected ${peer} ${channel}`),
        onPeerReset: (peer: number) => void notifications.push(`reset ${peer}`),
      },
    };
    network.join(process);
    return { process, port: network.portOf(process, () => {}), messages, notifications };
  };
  const a = join(1);
  const b = join(2);
  const peers = [
    { id: 1, address: '' },
    { id: 2, address: '' },
  ];
  a.port.setPeers(peers);
  b.port.setPeers(peers);
  const run = (forMs: number): void => {
    const untilMs = queue.nowMs + forMs;
    while (queue.step(untilMs));
    queue.nowMs = untilMs;
  };
  run(100);
  const send = (from: Seen, to: number, count: number): void => {
    for (let n = 0; n < count; n++) from.port.send(to, 'append', Uint8Array.of(n));
  };
  return { network, a, b, join, run, send, unreachable };
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, n) => n);

describe('the simulated network', () => {
  it('opens one connection per pair of replicas and channel, and delivers messages in order', () => {
    const { a, b, run, send } = setUp(1);
    expect(a.notifications.toSorted()).toEqual(['connected 2 append', 'connected 2 control', 'connected 2 snapshot']);
    send(a, 2, 50);
    run(500);
    expect(b.messages).toEqual(upTo(50));
    expect(a.messages).toEqual([]);
  });

  it('reports a replica that is dialed at a stale address, so that its sessions may expire', () => {
    const { a, b, run, unreachable } = setUp(1);
    expect([...unreachable]).toEqual([]);
    Object.assign(b.process, { address: 'new' });
    a.port.setPeers([{ id: 2, address: 'stale' }]);
    run(500);
    expect([...unreachable]).toEqual(['1 to 2']);
  });

  it('counts the bytes of an incomplete message on a slow link, but not those of the control channel', () => {
    const { network, a, b, run } = setUp(1);
    network.limit(1, 2, new Bottleneck(network.queue, 125, Infinity));
    a.port.send(2, 'append', new Uint8Array(250_000).fill(1));
    a.port.send(2, 'control', Uint8Array.of(2));
    run(1_000);
    expect(b.messages).toEqual([2]);
    expect(b.port.receivedBytes?.(1)).toBeGreaterThan(100_000);
    run(1_500);
    expect(b.messages).toEqual([2, 1]);
    expect(b.port.receivedBytes?.(1)).toBe(250_000);
  });

  it('loses one connection silently, until the dialer notices and redials', () => {
    const { network, a, b, run, send } = setUp(1);
    network.loseConnection(1, 2, 'append', 3_000);
    send(a, 2, 5);
    a.port.send(2, 'control', Uint8Array.of(9));
    run(2_900);
    expect(b.messages).toEqual([9]);
    expect(a.notifications).not.toContain('reset 2');
    run(500);
    send(a, 2, 2);
    run(500);
    expect(b.messages).toEqual([9, 0, 1]);
  });

  it('loses only a suffix of the messages on a reset, and notifies both ends', () => {
    const lengths = new Set<number>();
    for (let seed = 0; seed < 30; seed++) {
      const { network, a, b, run, send } = setUp(seed);
      send(a, 2, 5);
      network.resetBetween(1, 2, 'append');
      run(500);
      expect(b.messages).toEqual(upTo(b.messages.length));
      lengths.add(b.messages.length);
      expect(a.notifications).toContain('reset 2');
      expect(b.notifications).toContain('reset 1');
      expect(a.notifications.filter((item) => item === 'connected 2 append')).toHaveLength(2);
    }
    expect(lengths.size).toBeGreaterThan(2);
  });

  it('holds messages back in a blocked direction and delivers them in the other', () => {
    for (let seed = 0; seed < 10; seed++) {
      const { network, a, b, run, send } = setUp(seed);
      network.block(1, 2);
      send(a, 2, 5);
      send(b, 1, 5);
      run(500);
      expect(b.messages).toEqual([]);
      expect(a.messages).toEqual(upTo(5));
      network.unblock(1, 2);
      run(500);
      // The messages either arrive late or are lost in a reset.
      expect(b.messages.length === 5 || a.notifications.includes('reset 2')).toBe(true);
      expect(b.messages).toEqual(upTo(b.messages.length));
    }
  });

  it('resets a connection that is blocked for a long time', () => {
    const { network, a, run, send } = setUp(1);
    network.block(1, 2);
    send(a, 2, 1);
    run(1_500);
    expect(a.notifications).toContain('reset 2');
  });

  it('drops messages in a black hole without notifying either end while it lasts', () => {
    const { network, a, b, run, send } = setUp(1);
    network.swallow(1, 2);
    send(a, 2, 3);
    send(b, 1, 3);
    run(5_000);
    expect([...a.notifications, ...b.notifications].filter((item) => item.startsWith('reset'))).toEqual([]);
    network.endSwallow(1, 2);
    run(500);
    expect([...a.messages, ...b.messages]).toEqual([]);
    expect(a.notifications).toContain('reset 2');
    send(a, 2, 1);
    run(500);
    expect(b.messages).toHaveLength(1);
  });

  it('notifies peers when a process exits, refuses connections to it, and reconnects after its restart', () => {
    const { network, a, b, join, run } = setUp(1);
    b.process.alive = false;
    network.leave(b.process);
    run(300);
    expect(a.notifications.filter((item) => item === 'reset 2').length).toBeGreaterThan(3);
    const again = join(2);
    run(300);
    expect(a.notifications.filter((item) => item === 'connected 2 append')).toHaveLength(2);
    a.port.send(2, 'append', Uint8Array.of(7));
    run(100);
    expect(again.messages).toEqual([7]);
    expect(b.messages).toEqual([]);
  });
});
