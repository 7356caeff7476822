import { randomInt } from 'node:crypto';
import { GroveError } from '@grove/typescript';
import { StateImporter } from '@grove/typescript/state-importer';
import type { ExportStep, ImportBatch, ImportChange } from '@grove/wire';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';

/** Small enough for the smallest --frame-max-bytes plus the allowance for imports. */
const BATCH_BYTES = 512 * 1024;
/** A replica applies a batch in one step, during which it sends no heartbeat. */
const BATCH_CHANGES_MAX = 2048;
/** The limit grows by this much per batch, because a replica is several times slower until V8 has optimized its code. */
const BATCH_CHANGES_STEP = 64;
/** Upper bounds on the encoded size of a change's fixed fields, and on the UTF-8 size of a UTF-16 code unit. */
const CHANGE_BYTES = 100;
const BYTES_PER_UNIT = 3;

/** The cluster has refused a batch because another run has taken over or has finished. */
export class Superseded extends OperatorError {}

const SUPERSEDED: readonly unknown[] = ['IMPORT_TAKEN_OVER', 'IMPORT_HANDED_OVER', 'IMPORT_FINISHED', 'IMPORT_RETURNING'];

/** Sends one run's changes to the cluster, in numbered batches. One batch is in flight while the next is filled. */
export class ImportRun {
  /** The cluster's zxids continue above this one. Set it before adding the changes that it covers. */
  sourceZxid = 0;
  /** The number of changes added so far. */
  changeCount = 0;
  private readonly importer: StateImporter;
  private readonly runId = randomInt(1, 2 ** 48);
  private sequence = 0;
  private changes: ImportChange[] = [];
  private bytes = 0;
  private inFlight: Promise<number> = Promise.resolve(0);

  constructor({ endpoints, auth, connection, timeoutMs, terminal }: Context, signal: AbortSignal) {
    const onRetry = (endpoint: string, error: GroveError): void => terminal.progress(`retrying after ${endpoint} failed: ${error.message}`);
    this.importer = new StateImporter(endpoints, { auth, timeoutMs, signal, onRetry, ...connection });
  }

  /** Returns a promise if the caller must wait before it adds another change. */
  add(change: ImportChange): Promise<void> | undefined {
    const bytes = sizeOf(change);
    const changesMax = Math.min(BATCH_CHANGES_MAX, BATCH_CHANGES_STEP * (this.sequence + 1));
    const isFull = this.changes.length >= changesMax || (this.bytes > 0 && this.bytes + bytes > BATCH_BYTES);
    const full = isFull ? this.send() : undefined;
    this.changes.push(change);
    this.bytes += bytes;
    this.changeCount += 1;
    return full;
  }

  /** Sends a batch even if it is empty, and returns its zxid once everything is committed. The first batch fences all earlier runs. */
  async commit(changes: readonly ImportChange[] = []): Promise<number> {
    for (const change of changes) await this.add(change);
    await this.send();
    return this.inFlight;
  }

  /** Makes the cluster accept writes, and returns the zxid at which it did so. */
  async finish(lastSourceZxid: number): Promise<number> {
    await this.send({ finish: true, lastSourceZxid });
    return this.inFlight;
  }

  /** Commits a step of the return to ZooKeeper. */
  async step(exportStep: ExportStep, lastSourceZxid = 0): Promise<void> {
    await this.send({ exportStep, lastSourceZxid });
    await this.inFlight;
  }

  close(): void {
    this.importer.close();
  }

  /** Takes the collected changes at once, and resolves when the previous batch has been committed. */
  private async send(fields: Partial<ImportBatch> = {}): Promise<void> {
    const batch = {
      runId: this.runId,
      sequence: ++this.sequence,
      sourceZxid: this.sourceZxid,
      changes: this.changes,
      finish: false,
      ...fields,
    };
    this.changes = [];
    this.bytes = 0;
    const previous = this.inFlight;
    this.inFlight = previous.then(() => this.importer.send(batch).catch(explain));
    // The next call reports the failure.
    this.inFlight.catch(() => undefined);
    await previous;
  }
}

/** Keeps the cluster's message, because the CLI's hints for these error codes are about client operations. */
function explain(error: unknown): never {
  if (!(error instanceof GroveError)) throw error;
  throw SUPERSEDED.includes(error.causeName) ? new Superseded(error.detail) : new OperatorError(error.message);
}

function sizeOf(change: ImportChange): number {
  if ('deletedPath' in change) return CHANGE_BYTES + BYTES_PER_UNIT * change.deletedPath.length;
  if (!('znode' in change)) return CHANGE_BYTES;
  const { path, data, acl } = change.znode;
  let units = path.length;
  for (const { identity } of acl) units += identity.scheme.length + identity.id.length + 4;
  return CHANGE_BYTES + BYTES_PER_UNIT * units + (data?.length ?? 0);
}
