import type { RelayRequest } from '../generated/messages';

/** The methods that DiagnosticsService.Relay passes on. The member of its request and response has the same name, in camelCase. */
export type RelayedMethod = Capitalize<Exclude<keyof RelayRequest, 'replica'>>;

/** 18 bits of a base64 hash. */
const FINGERPRINT_CHARACTERS = 3;

/** Returns the form in which `Examination.settings` has `--superuser-digest`. It is too short to reveal the password. */
export function digestFingerprint(digest: string): string {
  return digest.slice(0, digest.lastIndexOf(':') + 1 + FINGERPRINT_CHARACTERS);
}
