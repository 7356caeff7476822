import type { PeerChannel } from '@grove/engine';
import { TestClient, create } from '@grove/engine/testing/test-client';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import { mutated } from './mutation';
import type { SeededRandom } from '@grove/test-kit';
import { expectThat, type Target } from './target';
import { peerMessages } from './wire-targets';

const CHANNELS: readonly [PeerChannel, ...PeerChannel[]] = ['control', 'append', 'snapshot'];
const REPLICAS = 3;

/** A message recently sent between two replicas. The fuzzer mutates real messages so that their terms and indexes stay realistic. */
interface CapturedMessage {
  readonly channel: PeerChannel;
  readonly bytes: Uint8Array;
}

/**
 * Sends corrupted messages from members and non-members to three running engines on virtual time. Consensus trusts members, so a corrupted
 * message from a member may crash a replica, but only through a consensus invariant check; the replica is then restarted. A message from a
 * non-member must never cause a crash. Afterwards the cluster must be available and consistent, and must retain all acknowledged writes.
 */
export const peerTarget: Target = {
  name: 'engine-peers',
  inputs: 80,
  bases: () => peerMessages(),
  open: (random) => {
    const cluster = new CapturingCluster(1 + random.below(1000));
    cluster.start();
    cluster.untilReady();
    const client = new TestClient(cluster).open(1);
    expectThat(client.do(create('/kept', 'kept')).code === 0, 'the initial write was not acknowledged');
    return {
      take: (input) => {
        const to = 1 + random.below(REPLICAS);
        const from = 1 + random.below(9);
        if (from === to) return;
        const { channel, bytes } = cluster.pickMessage(input, random);
        cluster.replica(to).engine?.onPeerMessage(from, channel, bytes === input ? input : mutated(bytes, input, random));
        cluster.clock.run(random.below(20));
        cluster.restartCrashedReplicas();
      },
      finish: () => {
        // Keep the cluster running for a while, because a corrupted message can fail an invariant check much later.
        for (let seconds = 0; seconds < 30; seconds++) {
          cluster.clock.run(1_000);
          cluster.restartCrashedReplicas();
        }
        cluster.untilReady();
        const after = new TestClient(cluster).open(2);
        expectThat(after.do(create('/behaves-well')).code === 0, 'a valid request failed after fuzzing');
        expectThat(after.do({ type: 'exists', path: '/kept', watch: false }).code === 0, 'an acknowledged write was lost');
        cluster.untilConverged();
        cluster.assertHealthy();
      },
    };
  },
};

const CAPTURED_MAX = 200;

class CapturingCluster extends TestCluster {
  private readonly captured: CapturedMessage[] = [];

  constructor(seed: number) {
    super(REPLICAS, { maxDataBytes: 4096, snapshotEveryEntries: 40, logKeepEntries: 10 }, seed);
  }

  override send(from: number, to: number, channel: PeerChannel, bytes: Uint8Array): void {
    // Drop messages addressed to a non-member, because there is no connection to it.
    if (to > REPLICAS) return;
    if (this.captured.length >= CAPTURED_MAX) this.captured.shift();
    this.captured.push({ channel, bytes: bytes.slice() });
    super.send(from, to, channel, bytes);
  }

  /** Usually returns a captured message, and otherwise the raw input. */
  pickMessage(input: Uint8Array, random: SeededRandom): CapturedMessage {
    const message = this.captured[random.below(this.captured.length)];
    return message === undefined || random.below(3) === 0 ? { channel: random.pick(CHANNELS), bytes: input } : message;
  }

  /** Restarts crashed replicas, after checking that a consensus invariant caused each crash. */
  restartCrashedReplicas(): void {
    for (const replica of this.replicas) {
      const [reason] = replica.fatal;
      if (reason === undefined) continue;
      if (!reason.includes('InvariantError')) throw new Error(reason);
      replica.crash();
      replica.fatal.length = 0;
      replica.start();
    }
  }
}
