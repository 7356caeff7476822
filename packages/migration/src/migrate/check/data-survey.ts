import { limitsOf, whyNotImportable } from '@grove/tree';
import type { ImportedZnode } from '@grove/wire';
import type { Terminal } from '../context';
import { eachZnode } from '../source/each-znode';
import type { Selection } from '../source/selection';

const EXAMPLES_MAX = 3;
const LIMITS_ZNODE = /^\/zookeeper\/quota(\/.+)\/zookeeper_limits$/s;
/** A znode's row and index entry in a replica, excluding its path and data. */
const ZNODE_OVERHEAD_BYTES = 176;

/** A number of occurrences, and the first few of them. */
export class Tally {
  count = 0;
  readonly examples: string[] = [];

  add(example: string): void {
    if (this.count++ < EXAMPLES_MAX) this.examples.push(example);
  }

  get text(): string {
    return `${this.examples.join('; ')}${this.count > EXAMPLES_MAX ? `; and ${this.count - EXAMPLES_MAX} more` : ''}`;
  }
}

/** What a pass over ZooKeeper's data has found. */
export class DataSurvey {
  znodes = 0;
  sessions = 0;
  readonly kinds = { persistent: 0, ephemeral: 0, container: 0, ttl: 0 };
  dataBytes = 0;
  pathBytes = 0;
  largest = { path: '/', bytes: 0 };
  longestPathBytes = 0;
  shortestTimeoutMs = Infinity;
  readonly unimportable = new Tally();
  readonly unusedContainers = new Tally();
  /** The paths that have a quota. */
  readonly quotas = new Set<string>();
  /** The paths whose quota has a hard limit. */
  readonly hardQuotas = new Tally();
  readonly aclSchemes = new Set<string>();
  /** The names of the `sasl` identities in the ACLs. */
  readonly saslNames = new Set<string>();
  /** True if an ACL names a SASL identity that has a host or a realm. */
  hasKerberosNames = false;

  /** Estimates the memory that the data counts toward a replica's --memory-max-bytes. */
  get memoryBytes(): number {
    return this.znodes * ZNODE_OVERHEAD_BYTES + this.dataBytes + this.pathBytes;
  }

  add(znode: ImportedZnode): void {
    const { path, kind, acl } = znode;
    const bytes = znode.data?.length ?? 0;
    const pathBytes = Buffer.byteLength(path);
    this.znodes += 1;
    this.kinds[kind] += 1;
    this.dataBytes += bytes;
    this.pathBytes += pathBytes;
    if (bytes > this.largest.bytes) this.largest = { path, bytes };
    this.longestPathBytes = Math.max(this.longestPathBytes, pathBytes);
    const fault = whyNotImportable(znode);
    if (fault !== null) this.unimportable.add(`${path}: ${fault}`);
    if (kind === 'container' && znode.creations === 0) this.unusedContainers.add(path);
    const limited = LIMITS_ZNODE.exec(path)?.[1];
    if (limited !== undefined) {
      this.quotas.add(limited);
      const { countHard, bytesHard } = limitsOf(znode.data ?? new Uint8Array(0), 0, bytes);
      if (countHard >= 0 || bytesHard >= 0) this.hardQuotas.add(limited);
    }
    for (const { identity } of acl) {
      this.aclSchemes.add(identity.scheme);
      if (identity.scheme === 'sasl') this.saslNames.add(identity.id);
      this.hasKerberosNames ||= identity.scheme === 'sasl' && /[@/]/.test(identity.id);
    }
  }
}

export async function surveyData(
  selection: Selection,
  terminal: Pick<Terminal, 'startProgress'>,
  signal: AbortSignal,
): Promise<DataSurvey> {
  const survey = new DataSurvey();
  for (const { timeoutMs } of selection.sessions()) {
    survey.sessions += 1;
    survey.shortestTimeoutMs = Math.min(survey.shortestTimeoutMs, timeoutMs);
  }
  const progress = terminal.startProgress('checking znodes:', { total: selection.size });
  await eachZnode(selection.znodes(), progress, signal, (znode): undefined => {
    survey.add(znode);
  });
  return survey;
}
