import { cleanSetting } from '@grove/platform/setting-text';
import { SettingError } from '../storage/location';

/** The prefixes of X25519 and post-quantum keys, whose identities age-keygen writes. Grove decrypts only with these. */
const SOFTWARE_KINDS = ['age', 'age1pq'];
/** Encrypting to these needs no plugin, but decrypting does. */
const HARDWARE_KINDS = ['age1tag', 'age1tagpq'];

/**
 * Parses `--backup-recipients`, and throws a SettingError unless Grove can encrypt to every key. `encrypterFor` verifies the keys
 * themselves. No message contains the value, because it may be a secret key.
 */
export function parseRecipients(text: string): string[] {
  if (cleanSetting(text) === '') return [];
  const recipients: string[] = text.match(/[^\s,"'\u200b]+/g) ?? [];
  if (recipients.length === 0 || !recipients.every((recipient) => /^age1[0-9a-z]{58,}$/.test(recipient))) {
    throw new SettingError(
      '--backup-recipients must be a comma-separated list of age public keys (age1…). To print the public key of an identity file, run age-keygen -y FILE',
    );
  }
  const unknown = recipients.map(kindOf).findIndex((kind) => !SOFTWARE_KINDS.includes(kind) && !HARDWARE_KINDS.includes(kind));
  if (unknown >= 0)
    throw new SettingError(`key ${unknown + 1} of --backup-recipients is mistyped or needs an age plugin. Use a key from age-keygen`);
  return recipients;
}

/** Returns true if only the `age` program, with a plugin, can decrypt the backup. */
export function hasOnlyHardwareKeys(recipients: readonly string[]): boolean {
  return recipients.length > 0 && recipients.every((recipient) => HARDWARE_KINDS.includes(kindOf(recipient)));
}

/** In Bech32, the last 1 ends the prefix. */
function kindOf(recipient: string): string {
  return recipient.slice(0, recipient.lastIndexOf('1'));
}
