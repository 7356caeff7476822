/** Each session may always buffer this many bytes, even if the shared limit is reached, so that one client cannot starve the others. */
const GUARANTEED_BYTES = 64 * 1024;

/** Tracks the total size of all clients' requests that are waiting at this replica to be executed or forwarded. */
export class RequestMemory {
  bytes = 0;

  constructor(private readonly maxBytes: number) {}

  /** Returns true if a client that already buffers `ownBytes` may buffer another `moreBytes`. */
  admits(ownBytes: number, moreBytes: number): boolean {
    return this.bytes + moreBytes <= this.maxBytes || ownBytes + moreBytes <= GUARANTEED_BYTES;
  }
}
