import { readFile } from 'node:fs/promises';
import { ReadableStream } from 'node:stream/web';
import { decodeTextFile, NOT_TEXT } from '@grove/platform/text-file';
import { SettingError } from '../storage/location';
import { messageOf } from '../storage/object-storage';

/** Encrypts or decrypts a stream in the age format. */
export type Cipher = (source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>) => AsyncIterable<Uint8Array>;

/** Returns null if there are no recipients. Throws a SettingError for an invalid public key. */
export async function encrypterFor(recipients: readonly string[]): Promise<Cipher | null> {
  if (recipients.length === 0) return null;
  const encrypter = new (await import('age-encryption')).Encrypter();
  for (const [n, recipient] of recipients.entries()) {
    try {
      encrypter.addRecipient(recipient);
      // A key with a valid checksum may still be no usable point of its curve.
      await encrypter.encrypt('');
    } catch {
      throw new SettingError(`key ${n + 1} of --backup-recipients is not a valid age public key; copy it again from age-keygen -y FILE`);
    }
  }
  return async function* (source) {
    yield* await encrypter.encrypt(ReadableStream.from(source));
  };
}

/** Returns null if there are no identity files. Throws a SettingError for a file that has no valid secret key. */
export async function decrypterFor(identityFiles: readonly string[]): Promise<Cipher | null> {
  if (identityFiles.length === 0) return null;
  const decrypter = new (await import('age-encryption')).Decrypter();
  for (const file of identityFiles) {
    if (/^AGE-SECRET-KEY-/i.test(file)) throw new SettingError('--identity takes the name of a file, not the secret key itself');
    const bytes = await readFile(file).catch((error: unknown) => {
      throw new SettingError(`cannot read the identity file ${file}: ${messageOf(error)}`);
    });
    for (const identity of identitiesIn(bytes, file)) {
      try {
        decrypter.addIdentity(identity);
      } catch {
        // The library's message may quote the key.
        throw new SettingError(`a secret key in ${file} is incomplete or mistyped; copy the file again`);
      }
    }
  }
  return async function* (source) {
    yield* await decrypter.decrypt(ReadableStream.from(source));
  };
}

/** Returns the secret keys in an identity file. */
export function identitiesIn(bytes: Buffer, file: string): string[] {
  const text = decodeTextFile(bytes);
  if (bytes.includes('age-encryption.org/v1') || text?.includes('BEGIN AGE ENCRYPTED FILE'))
    throw new SettingError(`the identity file ${file} is encrypted; decrypt it first, for example with --identity <(age -d FILE)`);
  if (text === null) throw new SettingError(`the identity file ${file} ${NOT_TEXT}`);
  const identities = text.replaceAll(/#.*/g, '').match(/AGE-SECRET-KEY-[0-9A-Z-]+/gi) ?? [];
  if (identities.length === 0 && /AGE-PLUGIN-/i.test(text)) {
    throw new SettingError(
      `${file} is the identity of an age plugin, which Grove cannot use; pass a file that age-keygen wrote. If the backup has no such recipient, copy it, and encrypt each .age file again under the same name with age -d -i ${file} | age -r KEY`,
    );
  }
  if (identities.length === 0)
    throw new SettingError(`${file} contains no age secret key (AGE-SECRET-KEY-1…); use the file that age-keygen wrote`);
  return identities.map((identity) => identity.toUpperCase());
}
