import type { PeerIdentity, PeerStatus } from '../ports';
import { PeerProcesses } from './peer-processes';

const identity = (process: string, incarnation = 'volume'): PeerIdentity => ({ incarnation, process, dataDirProgress: null });

/**
 * Simulates a peer's view of replica 2: which process listens at replica 2's address, and the status assigned to each process that connects
 * as replica 2.
 */
class Peers {
  peerIdentity: PeerIdentity | null = null;
  readonly left: string[] = [];
  forgotten: string | null = null;
  private readonly open: (() => void)[] = [];
  readonly processes = new PeerProcesses(
    {
      identify: (_peer, done) => {
        const { peerIdentity } = this;
        this.open.push(() => {
          done(peerIdentity);
        });
      },
      leave: (_peer, process) => {
        this.left.push(process);
      },
    },
    (_peer, { process }) => process === this.forgotten,
  );

  receiveHello(dialler: PeerIdentity): { peerStatus: PeerStatus | null; answer(): void } {
    const lookup: { peerStatus: PeerStatus | null; answer(): void } = { peerStatus: null, answer: () => undefined };
    const before = this.open.length;
    this.processes.verify(2, dialler, (status) => {
      lookup.peerStatus = status;
    });
    lookup.answer = this.open[before] ?? lookup.answer;
    return lookup;
  }

  statusOf(dialler: PeerIdentity): PeerStatus | null {
    const lookup = this.receiveHello(dialler);
    lookup.answer();
    return lookup.peerStatus;
  }

  counts(...processes: string[]): boolean[] {
    return processes.map((process) => this.processes.isAccepted(2, process));
  }
}

const first = identity('first');
const copy = identity('copy');

test('S61 accepts the process at the registered address and never a copy, whichever connects first', () => {
  for (const order of [
    [first, copy],
    [copy, first],
  ]) {
    const peers = new Peers();
    peers.peerIdentity = first;
    expect(order.map((each) => peers.statusOf(each))).toEqual(order.map((each) => (each === first ? 'counts' : 'copy')));
    expect(peers.counts('first', 'copy')).toEqual([true, false]);
  }
});

test('S61 keeps the accepted process and accepts no new one while the address is unreachable', () => {
  const peers = new Peers();
  expect([peers.statusOf(copy), ...peers.counts('copy')]).toEqual(['unreached', false]);
  peers.peerIdentity = first;
  peers.statusOf(first);
  peers.peerIdentity = null;
  expect([peers.statusOf(copy), peers.statusOf(first), ...peers.counts('first')]).toEqual(['unreached', 'counts', true]);
});

test('accepts a restarted process when it connects, and drops the connections to its predecessor', () => {
  const peers = new Peers();
  peers.peerIdentity = first;
  peers.statusOf(first);
  const second = identity('second');
  peers.peerIdentity = second;
  expect([peers.statusOf(second), ...peers.counts('second', 'first')]).toEqual(['counts', true, false]);
  expect(peers.left).toEqual(['first', 'second']);
  // The first process is still running, but the member's host name no longer resolves to its address.
  expect(peers.statusOf(first)).toBe('copy');
});

test('ignores the result of an outdated lookup', () => {
  const peers = new Peers();
  peers.peerIdentity = first;
  const late = peers.receiveHello(first);
  const second = identity('second');
  peers.peerIdentity = second;
  expect(peers.statusOf(second)).toBe('counts');
  late.answer();
  expect([late.peerStatus, ...peers.counts('second')]).toEqual(['unreached', true]);
});

test('does not report a copy if the process at the address has a different incarnation', () => {
  const peers = new Peers();
  peers.peerIdentity = identity('wiped', 'new volume');
  expect(peers.statusOf(first)).toBe('other');
});

test('rejects a rolled-back data directory even at the registered address', () => {
  const peers = new Peers();
  peers.peerIdentity = first;
  peers.statusOf(first);
  peers.peerIdentity = copy;
  peers.forgotten = 'copy';
  expect([peers.statusOf(copy), ...peers.counts('copy', 'first')]).toEqual(['forgotten', false, true]);
});
