import { gunzipSync } from 'node:zlib';
import { readBackupStream } from '@grove/backup';
import { BackupReader, readState, verifyTimeline, type Catalog, type Moment, type PastState } from '@grove/backup/continuous';
import { UnrecoverableError } from '@grove/backup/internal/continuous/reading/past-state';
import { StorageError } from '@grove/backup/internal/continuous/storage/object-storage';
import type { SeededRandom } from '@grove/test-kit';
import type { ReferenceTimeline } from './backup-reference';
import { invertBits, type SimulatedBucket } from './backup-storage';

export type BackupInvariant =
  | 'answer'
  | 'gap'
  | 'verification'
  | 'expiry'
  | 'purge'
  | 'name'
  | 'token'
  | 'head-rate'
  | 'liveness'
  | 'error';
export type BackupReport = (invariant: BackupInvariant, message: string) => void;

/** Correct clocks differ by less than this. */
const CLOCK_SKEW_MS = 200;
const quiet = { onProgress: (): void => undefined };

export interface BackupResponse {
  readonly reader: BackupReader;
  readonly catalog: Catalog;
  readonly state: PastState;
}

/** Reads the backup as an operator does, and compares the results with what the cluster did. */
export class BackupChecks {
  readonly counts = { answers: 0, refusals: 0, expiries: 0 };

  constructor(
    private readonly bucket: SimulatedBucket,
    private readonly random: SeededRandom,
    private readonly report: BackupReport,
  ) {}

  /** Returns the latest moment, or a zxid or time that may lie outside the timeline. */
  randomMoment(timeline: ReferenceTimeline): Moment {
    const { random } = this;
    const stamps = [...(timeline.origin?.source.stamps() ?? []).slice(-20), ...timeline.stamps()];
    const kind = random.below(4);
    if (kind === 0 || stamps.length === 0) return { type: 'latest' };
    if (kind === 1) return { type: 'zxid', zxid: timeline.firstZxid + random.below(timeline.lastZxid - timeline.firstZxid + 3) };
    const { timeMs } = random.pick(kind === 2 ? stamps : stamps.slice(-10));
    return { type: 'time', timeMs: timeMs + random.pick([0, -1, random.below(3_000)]) };
  }

  /** Reads a moment and checks the result. Returns null if the backup refuses it, or if the storage fails. */
  async read(timeline: ReferenceTimeline, moment: Moment): Promise<BackupResponse | null> {
    const { completeMs } = timeline;
    const response = await this.unlessRefused(async () => {
      const reader = await this.open(timeline);
      const catalog = await reader.onlyCatalog();
      return { reader, catalog, state: await readState(catalog, moment, quiet) };
    });
    this.counts[response === null ? 'refusals' : 'answers'] += 1;
    if (response === null) return null;
    const { tree } = response.state;
    const zxid = tree.appliedZxid;
    const fault = timeline.differenceOf(tree) ?? faultOfMoment(timeline, moment, zxid, completeMs);
    if (fault !== null) this.report('answer', `${timeline.name} returns zxid ${zxid} for ${JSON.stringify(moment)}, but ${fault}`);
    return response;
  }

  /** Nothing damages the bucket, so a verification must find no fault, even while objects are merged or expire. */
  async verify(timeline: ReferenceTimeline, isHealthy: boolean): Promise<Catalog | null> {
    const hasHead = [...this.bucket.objects.keys()].some((key) => key.startsWith(`${timeline.name}/heads/`));
    if (!hasHead) return null;
    return this.unlessRefused(async () => {
      const catalog = await (await this.open(timeline)).onlyCatalog();
      const { faults } = await verifyTimeline(catalog, quiet);
      if (faults.length > 0) this.report('verification', faults.join('; '));
      if (isHealthy && catalog.periods.length > 1)
        this.report('gap', `a healthy backup has the periods ${JSON.stringify(catalog.periods)}`);
      return catalog;
    });
  }

  /** Returns the key of an object of the timeline whose plain content matches, or null. */
  async find(timeline: ReferenceTimeline, pattern: RegExp): Promise<string | null> {
    for (const [key, stored] of [...this.bucket.objects]) {
      if (!key.startsWith(`${timeline.name}/`) || key.includes('/heads/')) continue;
      const bytes = Buffer.concat(key.endsWith('.age') ? await Array.fromAsync(invertBits([stored])) : [stored]);
      const pieces = key.includes('/logs/')
        ? [gunzipSync(bytes)]
        : await Array.fromAsync((await readBackupStream(key, once(bytes))).chunks);
      if (pattern.test(Buffer.concat(pieces).toString('latin1'))) return key;
    }
    return null;
  }

  private async open({ name }: ReferenceTimeline): Promise<BackupReader> {
    const reader = await BackupReader.over(this.bucket.clientOf(null), invertBits, name);
    if (reader === null) throw new UnrecoverableError('the timeline is empty');
    return reader;
  }

  private unlessRefused<T>(work: () => Promise<T>): Promise<T | null> {
    return work().catch((error: unknown) => {
      if (!(error instanceof UnrecoverableError || error instanceof StorageError)) this.report('error', String((error as Error).stack));
      return null;
    });
  }
}

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield await Promise.resolve(bytes);
}

/** Describes why `zxid` is not the state at a moment, or returns null. */
function faultOfMoment(timeline: ReferenceTimeline, moment: Moment, zxid: number, completeMs: number): string | null {
  if (moment.type === 'zxid') return zxid === moment.zxid ? null : 'that is another zxid';
  const later = timeline.writes.filter((write) => write.zxid > zxid);
  if (moment.type === 'latest') {
    const lost = later.find(({ acknowledgedMs }) => acknowledgedMs < completeMs - CLOCK_SKEW_MS);
    return lost === undefined ? null : `the shipper has reported zxid ${lost.zxid} as stored`;
  }
  const stamps = timeline.stamps();
  const stampOf = (index: number): number | undefined => stamps.filter(({ firstIndex }) => firstIndex <= index).at(-1)?.timeMs;
  const timeMs = stampOf(zxid) ?? timeline.origin?.wallMs ?? 0;
  if (timeMs > moment.timeMs) return `that state began at ${timeMs}`;
  // A time that the cluster has passed twice has two correct answers. A write that was in flight at the moment may be missing.
  const stepIndex = stamps.find(({ firstIndex, isStep }) => isStep && firstIndex > zxid)?.firstIndex ?? Infinity;
  const missing = later.find(
    (write) => write.zxid < stepIndex && (stampOf(write.zxid) ?? 0) + write.acknowledgedMs - write.sentMs + CLOCK_SKEW_MS < moment.timeMs,
  );
  return missing === undefined ? null : `zxid ${missing.zxid} was acknowledged before that time`;
}
