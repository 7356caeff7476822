/**
 * Maps the zxids of one server to those of the other. The same change has different zxids on the two servers, because elections, clock
 * entries and sessions also consume zxids. Only the equality and order of zxids are therefore compared.
 */
export class ZxidMap {
  /** Pairs of corresponding zxids, sorted so that both the `reference` and the `subject` values ascend. */
  private readonly pairs: { readonly reference: bigint; readonly subject: bigint }[] = [];

  /** Records that both zxids identify the same change. Returns an error message if that contradicts an earlier pair, or null otherwise. */
  same(reference: bigint, subject: bigint): string | null {
    // The zxids 0 (initial state) and −1 (not reported) do not identify changes.
    if (reference <= 0n || subject <= 0n) return reference === subject ? null : `${reference} vs ${subject}`;
    const at = this.pairs.findIndex((pair) => pair.reference >= reference || pair.subject >= subject);
    const found = at < 0 ? undefined : this.pairs[at];
    if (found?.reference === reference && found.subject === subject) return null;
    if (found !== undefined && !(found.reference > reference && found.subject > subject)) {
      return `${reference} vs ${subject}, but ${found.reference} maps to ${found.subject}`;
    }
    this.pairs.splice(at < 0 ? this.pairs.length : at, 0, { reference, subject });
    return null;
  }

  /**
   * Checks that the two servers, each at the given zxid, have applied the same set of recorded changes. Returns an error message if they
   * have not, or null otherwise.
   */
  sameState(reference: bigint, subject: bigint): string | null {
    const before = this.pairs.filter((pair) => pair.reference <= reference).at(-1);
    const after = this.pairs.find((pair) => pair.reference > reference);
    if (before !== undefined && subject < before.subject) return `${subject} is before ${before.subject}, which is in ${reference}`;
    if (after !== undefined && subject >= after.subject) return `${subject} is not before ${after.subject}, which is not in ${reference}`;
    return null;
  }
}
