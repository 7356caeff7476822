import { TreeState } from '@grove/tree/dist/state/tree-state';

/**
 * Number of log entries between checkpoints of the state digest (checksum). It is shortened here because the production interval is longer
 * than an entire run.
 */
const INTERVAL = 64;
const KEPT = 64;

let isShort = false;

/**
 * Patches the tree to use the short checkpoint interval for the rest of this process. The interval is not a setting, because it must be the
 * same on all replicas.
 */
export function shortenCheckpoints(): void {
  if (isShort) return;
  isShort = true;
  TreeState.prototype.checkpoint = function (): void {
    if (this.appliedZxid % INTERVAL !== 0) return;
    this.checkpoints.push({ zxid: this.appliedZxid, digest: this.digest() });
    if (this.checkpoints.length > KEPT) this.checkpoints.shift();
  };
}
