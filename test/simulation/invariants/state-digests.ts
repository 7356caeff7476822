import type { Report } from '../violation';

/** Checks State Machine Safety by comparing state: all replicas must have the same state digest (checksum) at the same log index. */
export class StateDigests {
  private readonly digests = new Map<number, { digest: string; replica: number }>();

  constructor(private readonly report: Report) {}

  /** Returns the digest that a correct replica had at this zxid, if one was observed there. */
  at(zxid: number): string | undefined {
    return this.digests.get(zxid)?.digest;
  }

  onApplied(replica: number, zxid: number, digest: string): void {
    const known = this.digests.get(zxid);
    if (known === undefined) this.digests.set(zxid, { digest, replica });
    else if (known.digest !== digest) {
      this.report(
        'state digests',
        `at zxid ${zxid} replica ${replica} has the digest ${digest}, replica ${known.replica} had ${known.digest}`,
      );
    }
  }
}
