import { readFile, rename, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseKeySet } from '../configuration/access';

export interface KeySet {
  /** The issuer's name, as it appears in the `iss` claim of its tokens. */
  readonly name: string;
  readonly keys: object[];
}

/**
 * Stores the public keys last fetched from a token issuer in the data directory, so that the replica can verify tokens if it restarts while
 * the issuer is unreachable. The file's modification time is that of the last fetch.
 */
export class SavedKeys {
  readonly file: string;

  /** @param source The issuer's configured URL. Keys that were saved for a different URL are never used. */
  constructor(
    dataDir: string,
    kind: 'oidc' | 'kubernetes',
    private readonly source: string,
  ) {
    this.file = join(dataDir, `issuer-keys-${kind}.json`);
  }

  /** Reads the saved keys. Returns null if no keys were saved for this issuer URL. Throws if the file is unreadable or corrupted. */
  async read(): Promise<(KeySet & { readonly fetchedAtMs: number }) | null> {
    let bytes: Buffer;
    try {
      bytes = await readFile(this.file);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
      throw error;
    }
    const keys = parseKeySet(bytes);
    const { source, name } = JSON.parse(bytes.toString()) as Record<string, unknown>;
    return source === this.source && typeof name === 'string' ? { name, keys, fetchedAtMs: (await stat(this.file)).mtimeMs } : null;
  }

  /** Records that the issuer still has the saved keys. */
  async confirm(): Promise<void> {
    await utimes(this.file, new Date(), new Date());
  }

  /** Replaces the file atomically. */
  async write({ name, keys }: KeySet): Promise<void> {
    const temporary = `${this.file}.new`;
    await writeFile(temporary, JSON.stringify({ source: this.source, name, keys }), { mode: 0o600, flush: true });
    await rename(temporary, this.file);
  }
}
