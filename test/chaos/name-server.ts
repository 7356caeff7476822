import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/** Script that is preloaded into each replica to replace the system resolver. */
export const SLOW_RESOLVER = join(repositoryRoot, 'test', 'cluster', 'slow-resolver.cjs');

export function peerNameOf(id: number): string {
  return `replica-${id}.grove.test`;
}

/** Controls how the replicas' peer names resolve, through the file that `SLOW_RESOLVER` reads. */
export class NameServer {
  /** The environment variables that `SLOW_RESOLVER` needs in a replica. */
  readonly environment: Readonly<Record<string, string>>;

  constructor(
    private readonly file: string,
    private readonly addresses: ReadonlyMap<number, string>,
  ) {
    this.environment = { SLOW_RESOLVER_FILE: file };
    this.delay(0, []);
  }

  /** Makes every lookup take `delayMs`. Lookups of the `failing` replicas then end with a temporary error. Replaces the previous fault. */
  delay(delayMs: number, failing: readonly number[]): void {
    const entries = [...this.addresses].map(([id, address]) => [
      peerNameOf(id),
      failing.includes(id) ? { delayMs, error: 'EAI_AGAIN' } : { delayMs, addresses: [address] },
    ]);
    writeFileSync(`${this.file}.new`, JSON.stringify(Object.fromEntries(entries)));
    renameSync(`${this.file}.new`, this.file);
  }
}
