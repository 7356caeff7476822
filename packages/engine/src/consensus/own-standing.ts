import type { ReplicaId } from '@grove/raft';
import type { Host, PeerStanding } from '../ports';

export interface OwnProcess extends Pick<Host, 'log' | 'fatal'> {
  readonly replica: ReplicaId;
  /** Returns this replica's address in the membership, or null if it is not a member. */
  address(): string | null;
  nowMs(): number;
}

/** Grace period for DNS updates and for a peer's listener to start. */
const SAY_AFTER_MS = 3_000;

const whyNot: { readonly [Standing in PeerStanding]?: string } = {
  other:
    "another process with another folder answers where the members have this replica: stop one of the two; a folder that is no member's any more joins again when it is empty",
  unreached:
    'a replica cannot reach this one where the members have it, and does not count it: start it there, or say where it is by grove member move',
  superseded:
    'a replica has begun a recovered cluster while this one still has its majority: stop that replica, and start it with an empty folder',
  foreign: 'another cluster of the same name answers where the members have a replica: one of the two has wrong addresses',
};

/**
 * Acts on the status that peers report for this process. A process cannot detect on its own that its data directory is a copy or was rolled
 * back.
 */
export class OwnStanding {
  /** The latest status from each peer. It is kept while the peer is down, because the peer may accept this process again. */
  private readonly words = new Map<ReplicaId, { readonly standing: PeerStanding; readonly sinceMs: number; isSaid: boolean }>();

  /** Peers that have accepted this process since it started. */
  private readonly countedBy = new Set<ReplicaId>();

  constructor(private readonly host: OwnProcess) {}

  hear(peer: ReplicaId, standing: PeerStanding): void {
    const nowMs = this.host.nowMs();
    const known = this.words.get(peer);
    const word = known?.standing === standing ? known : { standing, sinceMs: nowMs, isSaid: false };
    this.words.set(peer, word);
    if (standing === 'counts') {
      this.countedBy.add(peer);
      return;
    }
    const address = this.host.address();
    if (standing === 'forgotten') {
      this.host.fatal(
        `this folder is older than what replica ${this.host.replica} has promised to replica ${peer}, as where a backup is put back: start with an empty folder, it is filled from the others`,
        null,
      );
    } else if (standing === 'superseded' && !this.countedBy.has(peer)) {
      this.host.fatal(
        `this folder belongs to the cluster as it was before it was recovered: replica ${peer} goes on from other data. Put the folder away and start with an empty one: it is filled from the others`,
        null,
      );
    } else if (standing === 'copy' && ![...this.words.values()].some((each) => each.standing === 'counts')) {
      this.host.fatal(
        `this is a copy of the folder of a replica that runs: replica ${this.host.replica} answers ${address === null ? 'at its address' : `at ${address}`}, as replica ${peer} finds, and goes on; the copy ends`,
        null,
      );
    } else if (address !== null && !word.isSaid && nowMs - word.sinceMs >= SAY_AFTER_MS) {
      word.isSaid = true;
      this.host.log('warn', whyNot[standing] ?? 'a copy of this folder has taken the place of this process at a replica', {
        peer,
        address,
      });
    }
  }
}
