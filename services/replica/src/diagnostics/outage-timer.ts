/** What this replica knows about the cluster at one moment. */
export interface Contact {
  readonly hasLeader: boolean;
  /** On the leader, the other members that are unreachable or not caught up. Empty on other replicas. */
  readonly absent: readonly number[];
}

/** Measures how long the leader or a member has been missing, which distinguishes a restart from a lasting failure. */
export class OutageTimer {
  /** The start of each current outage, by the name of its figure. */
  private startsMs: ReadonlyMap<string, number> = new Map();

  /** Records the current state, and returns the duration of each current outage as a figure. Call it about once per second. */
  sample({ hasLeader, absent }: Contact, nowMs: number): Readonly<Record<string, number>> {
    const names = [...(hasLeader ? [] : ['leaderless-ms']), ...absent.map((replica) => `member-${replica}-absent-ms`)];
    this.startsMs = new Map(names.map((name) => [name, this.startsMs.get(name) ?? nowMs]));
    return Object.fromEntries([...this.startsMs].map(([name, startMs]) => [name, Math.round(nowMs - startMs)]));
  }
}
