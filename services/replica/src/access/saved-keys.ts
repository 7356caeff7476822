import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseKeySet } from '../configuration/access';

export interface KeySet {
  /** The issuer's `iss`. */
  readonly name: string;
  readonly keys: object[];
}

/** The last public keys fetched from an issuer, stored in the data directory for a restart while the issuer is unreachable. */
export class SavedKeys {
  readonly file: string;

  /** `source`: the issuer's configured URL. Keys saved for another URL are never used. */
  constructor(
    dataDir: string,
    kind: 'oidc' | 'kubernetes',
    private readonly source: string,
  ) {
    this.file = join(dataDir, `issuer-keys-${kind}.json`);
  }

  /** Returns null if no keys were saved for this source. Throws if the file is unreadable or corrupted. */
  async read(): Promise<KeySet | null> {
    let bytes: Buffer;
    try {
      bytes = await readFile(this.file);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
      throw error;
    }
    const keys = parseKeySet(bytes);
    const { source, name } = JSON.parse(bytes.toString()) as Record<string, unknown>;
    return source === this.source && typeof name === 'string' ? { name, keys } : null;
  }

  /** Replaces the file atomically. */
  async write({ name, keys }: KeySet): Promise<void> {
    const temporary = `${this.file}.new`;
    await writeFile(temporary, JSON.stringify({ source: this.source, name, keys }), { mode: 0o600, flush: true });
    await rename(temporary, this.file);
  }
}
