/** Each session may always buffer this many bytes, so that one client cannot starve the others. */
const GUARANTEED_BYTES = 64 * 1024;

/** Counts the bytes of requests that wait at this replica before they are executed or forwarded, across all clients. */
export class RequestMemory {
  bytes = 0;

  constructor(private readonly maxBytes: number) {}

  /** Returns true if a client that already buffers `ownBytes` may buffer another `moreBytes`. */
  admits(ownBytes: number, moreBytes: number): boolean {
    return this.bytes + moreBytes <= this.maxBytes || ownBytes + moreBytes <= GUARANTEED_BYTES;
  }
}
