/** The failures that have different remedies. */
export type GssFailure = 'no-keytab' | 'wrong-key' | 'expired' | 'clock-skew' | 'replay' | 'other';

/** The library's code for error 0 of the Kerberos protocol. */
const PROTOCOL_ERROR_BASE = -1_765_328_384;

/** Keyed by the error codes of RFC 4120, section 7.5.9. */
const FAILURES: Readonly<Record<number, GssFailure>> = {
  31: 'wrong-key', // BAD_INTEGRITY
  32: 'expired', // TKT_EXPIRED
  33: 'clock-skew', // TKT_NYV
  34: 'replay', // REPEAT
  35: 'wrong-key', // NOT_US
  37: 'clock-skew', // SKEW
  44: 'wrong-key', // BADKEYVER
  45: 'wrong-key', // NOKEY
};

/** An error from the Kerberos library, with the library's text. The text may quote names from a token that has not been verified. */
export class GssError extends Error {
  readonly failure: GssFailure;

  /**
   * @param code The Kerberos error code, signed or unsigned, or 0 if there is none.
   * @param fallback The failure if the code does not identify one.
   */
  constructor(message: string, code = 0, fallback: GssFailure = 'other') {
    super(message);
    this.failure = FAILURES[(code | 0) - PROTOCOL_ERROR_BASE] ?? fallback;
  }
}
