/** Defaults and bounds of the replica's settings, which the CLI cannot import. assess.test.ts compares them with the replica's. */
export const GroveLimit = {
  dataBytesDefault: 1_048_575,
  dataBytesMax: 67_108_864,
  pathBytesDefault: 16_384,
  sessionsDefault: 100_000,
  timeoutMsMin: 100,
  timeoutMsMax: 86_400_000,
  sessionTimeoutMsDefault: 10_000,
  addressConnectionsMax: 1_000_000,
  replicasMax: 9,
} as const;

export const FOUR_LETTER_WORDS: readonly string[] = 'conf cons crst dirs dump envi isro mntr ruok srst srvr stat wchc wchp wchs'.split(' ');

/** Returns the memory that a replica needs so that its default --memory-max-bytes is `dataBytes`. */
export function processBytesFor(dataBytes: number): number {
  return Math.ceil(dataBytes / 0.65) + 200 * 1024 * 1024;
}
