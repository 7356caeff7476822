/** The digest (checksum) of the replicated state at a zxid. */
export interface StateDigest {
  readonly zxid: number;
  readonly digest: string;
}
