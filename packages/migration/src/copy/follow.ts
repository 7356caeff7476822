import type { Acl } from '@grove/typescript';
import { Interrupted, OperatorError } from '../operator-error';
import { SequenceCounters } from './counters';
import type { CredentialStore } from './credential-file';
import { listZnodes } from './list-znodes';
import { Copier } from './copier';
import { SessionLostError, relativeParentOf, type CopySide, type OpenSide } from './side';
import { CopyState } from './copy-state';
import { TargetWriter } from './target-writer';
import { TemporaryAccess } from './temporary-access';

/**
 * Maximum number of consecutive session losses, after which the copy fails. The count is reset whenever the target catches up with the
 * source.
 */
const LOSSES_MAX = 10;
/** Maximum number of extra comparison rounds if the source does not support recursive watches. */
const ROUNDS_WITHOUT_WATCH = 5;
/** After Ctrl-C, the copy gives up if it makes no progress for this long. */
const STALL_MS = 10_000;
/** The copy reports that it has caught up again only after the source has been unchanged for this long. */
const QUIET_MS = 1_000;
/** Minimum time between two such reports. */
const REPORT_INTERVAL_MS = 5_000;

export interface FollowOptions {
  readonly openSource: OpenSide;
  readonly openTarget: OpenSide;
  /** If set, every copied znode gets this ACL instead of its original ACL. */
  readonly acl: readonly Acl[] | null;
  readonly deletes: boolean;
  /** If true, stop as soon as the target has caught up with the source. */
  readonly once: boolean;
  readonly credentials: CredentialStore;
  readonly interrupted: Promise<void>;
  readonly note: (line: string) => void;
  readonly progress: (tally: CopyState, isFollowing: boolean) => void;
  /** If true, proceed even if an access policy may hide znodes. */
  readonly skipsHidden: boolean;
  /** Called before the first write with the znodes that `deletes` would remove, and counts of the target's leaves. It may throw. */
  readonly checkDeletions?: (deleted: readonly string[], lostLeaves: number, keptLeaves: number) => void;
  /** Reports that the target falls short of the source in a way that does not prevent the rest of the copy. */
  readonly onShortfall: (problem: string) => void;
  /** Called when the target contains all of the source's changes up to this zxid. */
  readonly onCaughtUp: (zxid: string, tally: CopyState) => void;
  /** Called at the first change in the source after `onCaughtUp`. */
  readonly onBehind: () => void;
}

/**
 * Copies the source and follows its changes until interrupted or, with `once`, until the target has caught up. Returns the source zxid that
 * the target reached. If the session with either side is lost, events may have been missed, so the function reconnects and compares the
 * whole subtree again.
 */
export async function follow(options: FollowOptions): Promise<FollowResult> {
  const access = new TemporaryAccess(options.credentials, options.acl);
  try {
    return await followAcrossSessions(options, access);
  } finally {
    access.discardIfUnused();
    if (access.size > 0) {
      options.note(
        'the copy is unfinished, so znodes in the target may still have a temporary ACL entry that only the copy can use. ' +
          'Run the command again as the same user on this machine, or as a superuser, to finish the copy and remove the entries',
      );
    }
  }
}

export interface FollowResult {
  readonly zxid: string;
  readonly tally: CopyState;
}

async function followAcrossSessions(options: FollowOptions, access: TemporaryAccess): Promise<FollowResult> {
  const tally = new CopyState(options.deletes);
  const end = new StopRequest(options.interrupted);
  let zxid = null as string | null;
  let losses = 0;
  const caughtUp = (at: string): void => {
    zxid = at;
    losses = 0;
    options.onCaughtUp(at, tally);
  };
  for (;;) {
    const session = new FollowSession(options, tally, access, end);
    try {
      const reached = await end.orInterrupted(session.catchUp());
      if (options.once) await end.orInterrupted(session.release());
      caughtUp(reached);
      if (options.once) return { zxid: reached, tally };
      await end.orInterrupted(session.followChanges(caughtUp)).catch((error: unknown) => {
        if (!(error instanceof Interrupted)) throw error;
      });
      return { zxid: await session.finish(), tally };
    } catch (error) {
      if (error instanceof Interrupted || (end.isRequested && error instanceof SessionLostError)) {
        if (zxid === null) throw new Interrupted();
        throw new OperatorError(
          `stopped before the final catch-up with the source: the target was in sync at zxid ${zxid}, and later changes may be missing. Run the command again to copy them`,
        );
      }
      if (!(error instanceof SessionLostError)) throw error;
      if (++losses > LOSSES_MAX) {
        throw new OperatorError(
          `${error.message}, ${losses} times in a row. One possible cause is a znode larger than the server's limit (jute.maxbuffer)`,
        );
      }
      options.note(`${error.message}; reconnecting and comparing all znodes again`);
    } finally {
      await session.close();
    }
  }
}

/** Tracks whether the user has pressed Ctrl-C to stop the copy. */
class StopRequest {
  isRequested = false;
  private readonly interrupted: Promise<never>;
  /** Called once when the stop is requested. */
  onRequested: () => void = () => undefined;

  constructor(interrupted: Promise<void>) {
    this.interrupted = interrupted.then(() => {
      this.isRequested = true;
      this.onRequested();
      throw new Interrupted();
    });
    this.interrupted.catch(() => undefined);
  }

  orInterrupted<T>(work: Promise<T>): Promise<T> {
    return Promise.race([work, this.interrupted]);
  }
}

/** One attempt to copy the subtree, using one session with the source and one with the target. */
class FollowSession {
  private source: CopySide | null = null;
  private target: CopySide | null = null;
  private copier: Copier | null = null;
  private changed = new Set<string>();
  private counters: SequenceCounters | null = null;
  private lost: SessionLostError | null = null;
  private wake: () => void = () => undefined;
  private isFollowing = false;
  private isClosed = false;
  /** The loop of `followChanges`, which must end before `finish` starts to write. */
  private following: Promise<void> = Promise.resolve();
  /** Fires if `finish` makes no progress. */
  private stallTimer: NodeJS.Timeout | null = null;

  constructor(
    private readonly options: FollowOptions,
    private readonly tally: CopyState,
    private readonly access: TemporaryAccess,
    private readonly end: StopRequest,
  ) {}

  /** Runs the initial copy. Returns the source zxid that the target has reached. */
  async catchUp(): Promise<string> {
    const { options, tally } = this;
    const onLost = (lost: SessionLostError): void => {
      this.lost ??= lost;
      this.wake();
    };
    const source = (this.source = await this.open(options.openSource));
    this.target = await this.open(options.openTarget);
    await this.checkRestriction(source);
    await this.access.attach(this.target, this.advance);
    if (options.deletes && !tally.hasStarted) await this.checkDeletions(source, this.target);
    const target = new TargetWriter(this.target, this.access);
    const counters = (this.counters = new SequenceCounters({
      source,
      target,
      note: options.note,
      onShortfall: options.onShortfall,
      advance: () => void this.stallTimer?.refresh(),
    }));
    const onChange = (path: string): void => {
      this.changed.add(path);
      counters.childChanged(path);
      this.wake();
    };
    // Set the watch before walking the tree, so that no change is missed.
    const canFollow = await source.watch(onChange, onLost);
    if (!canFollow && !options.once) {
      throw new OperatorError(
        `following changes requires recursive watches (ZooKeeper 3.6 or later), which this server does not support; use --once for a one-time copy`,
      );
    }
    await source.sync();
    const copier = (this.copier = new Copier({
      source,
      target,
      acl: options.acl,
      tally,
      counters,
      advance: this.advance,
    }));
    await copier.compareAll();
    if (!canFollow) await this.compareUntilEqual(copier);
    return this.catchUpChanges(source);
  }

  /** Copies changes until a stop is requested. Calls `caughtUp` whenever all changes have been copied and the source is quiet. */
  followChanges(caughtUp: (zxid: string) => void): Promise<void> {
    this.isFollowing = true;
    if (this.source !== null) this.following = this.followUntilStopped(this.source, caughtUp);
    return this.following;
  }

  /**
   * Completes the copy after a stop request, and returns the source zxid that the target has reached. All znodes are compared once more,
   * because watches report neither ACL changes nor the znodes that the caller cannot read, and because the target is not watched.
   */
  async finish(): Promise<string> {
    const stalled = new Promise<never>((_, reject) => {
      this.stallTimer = setTimeout(() => reject(new SessionLostError('no response')), STALL_MS);
    });
    const complete = async (): Promise<string> => {
      await this.following;
      if (this.source === null) throw new SessionLostError('closed');
      this.isFollowing = false;
      await Promise.all([this.source.sync(), this.target?.sync()]);
      await this.copier?.compareAllAndCheckTarget();
      const zxid = await this.catchUpChanges(this.source);
      await this.release();
      return zxid;
    };
    try {
      return await Promise.race([complete(), stalled]);
    } finally {
      clearTimeout(this.stallTimer ?? undefined);
      this.stallTimer = null;
    }
  }

  /** Gives all znodes their final ACLs. */
  async release(): Promise<void> {
    if (this.target !== null) await this.access.release(this.target, this.advance);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([this.source?.close(), this.target?.close()]);
  }

  private readonly advance = (): void => {
    this.stallTimer?.refresh();
    this.options.progress(this.tally, this.isFollowing);
  };

  private async followUntilStopped(source: CopySide, caughtUp: (zxid: string) => void): Promise<void> {
    let reportedAtMs = performance.now();
    let isBehind = false;
    for (;;) {
      await this.waitForWork(isBehind ? Math.max(QUIET_MS, reportedAtMs + REPORT_INTERVAL_MS - performance.now()) : null);
      if (this.lost !== null) throw this.lost;
      if (this.end.isRequested) return;
      // A quiet watch proves nothing, because the server may be hung or behind. All earlier events arrive before the response to a sync.
      const zxid = this.changed.size === 0 ? await source.sync() : null;
      if (zxid !== null && this.changed.size === 0) {
        isBehind = false;
        reportedAtMs = performance.now();
        caughtUp(zxid);
        continue;
      }
      if (!isBehind) this.options.onBehind();
      isBehind = true;
      await this.copyChanges();
      await this.counters?.raise(() => new Set([...this.changed].map(relativeParentOf)));
      this.advance();
    }
  }

  /** Waits for a change, a lost session or a stop request, but no longer than `msMax` if that is set. */
  private async waitForWork(msMax: number | null): Promise<void> {
    if (this.lost !== null || this.end.isRequested || this.changed.size > 0) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.wake = resolve;
      this.end.onRequested = resolve;
      if (msMax !== null) timer = setTimeout(resolve, msMax);
    });
    clearTimeout(timer);
  }

  private async open(openSide: OpenSide): Promise<CopySide> {
    const side = await openSide();
    // If the command was stopped while the session was being opened, close the new session.
    if (this.isClosed) {
      await side.close();
      throw new SessionLostError('closed');
    }
    return side;
  }

  /** Syncs with the source, copies all changes that the watch has delivered by then, and returns the zxid of the sync. */
  private async catchUpChanges(source: CopySide): Promise<string> {
    const zxid = await source.sync();
    await this.copyChanges();
    await this.counters?.raise();
    // A policy may have been created during the copy.
    await this.checkRestriction(source);
    return zxid;
  }

  private async checkRestriction(source: CopySide): Promise<void> {
    const { skipsHidden, deletes } = this.options;
    // A hidden znode looks deleted, so `deletes` would remove its only readable copy.
    if ((!skipsHidden || deletes) && (await source.isRestricted('reads'))) throw hiddenError(source, deletes);
  }

  private async checkDeletions(source: CopySide, target: CopySide): Promise<void> {
    const { skipsHidden, checkDeletions } = this.options;
    if (!skipsHidden && (await target.isRestricted('reads'))) throw hiddenError(target, false);
    if (checkDeletions === undefined) return;
    const existing = await listZnodes('target', target);
    const wanted = existing.size > 1 ? await listZnodes('source', source) : null;
    // The comparison reports a source that does not exist.
    if (wanted === null || wanted.size === 0) return;
    const deleted = [...existing.keys()].filter((path) => !wanted.has(path) && !source.isReserved(path));
    const leaves = (paths: readonly string[]): number => paths.filter((path) => existing.get(path) === 0).length;
    checkDeletions(deleted, leaves(deleted), leaves([...wanted.keys()]));
  }

  private async copyChanges(): Promise<void> {
    const { changed } = this;
    this.changed = new Set();
    if (changed.size > 0) await this.copier?.compare(changed);
  }

  private async compareUntilEqual(copier: Copier): Promise<void> {
    const { tally } = this;
    for (let round = 1; round <= ROUNDS_WITHOUT_WATCH; round++) {
      const before = tally.written + tally.deleted;
      await copier.compareAll();
      if (tally.written + tally.deleted === before) return;
    }
    this.options.onShortfall('the source changes faster than it can be compared, so the target may be out of date; stop its clients');
  }
}

function hiddenError({ root, name, authOption }: CopySide, deletes: boolean): OperatorError {
  return new OperatorError(
    `NOAUTH: the access policy can hide part of ${root} in ${name} from you; authenticate as a superuser with ${authOption}, ` +
      `or pass --skip-hidden${deletes ? ' without --delete' : ''}`,
  );
}
