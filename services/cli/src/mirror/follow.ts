import type { Acl } from '@grove/client';
import { Interrupted } from '../client/context';
import { CliError } from '../errors/cli-error';
import { SequenceCounters } from './counters';
import { Mirror } from './mirror';
import { SessionLostError, parentOf } from './side';
import type { OpenSide, MirrorSide } from './side';
import { CopyState } from './copy-state';

/**
 * Maximum number of consecutive session losses, after which the copy fails. The count is reset whenever the target catches up with the
 * source.
 */
const LOSSES_MAX = 10;
/** Maximum number of extra comparison rounds if the source does not support recursive watches. */
const ROUNDS_WITHOUT_WATCH = 5;
/** Time limit for copying the remaining changes after Ctrl-C. */
const FINAL_CATCH_UP_MS = 10_000;

export interface FollowOptions {
  readonly openSource: OpenSide;
  readonly openTarget: OpenSide;
  /** If set, every copied znode gets this ACL instead of its original ACL. */
  readonly acl: readonly Acl[] | null;
  readonly deletes: boolean;
  /** If true, stop as soon as the target has caught up with the source. */
  readonly once: boolean;
  readonly interrupted: Promise<void>;
  readonly note: (line: string) => void;
  readonly progress: (tally: CopyState, isFollowing: boolean) => void;
  /** Called when the target contains all of the source's changes up to this zxid. */
  readonly onCaughtUp: (zxid: string, tally: CopyState) => void;
}

/**
 * Copies the source and follows its changes until interrupted or, with `once`, until the target has caught up. Returns the source zxid that
 * the target reached. If the session with either side is lost, events may have been missed, so the function reconnects and compares the
 * whole subtree again.
 */
export async function follow(options: FollowOptions): Promise<{ readonly zxid: string; readonly tally: CopyState }> {
  const tally = new CopyState(options.deletes);
  const end = new StopRequest(options.interrupted);
  let zxid: string | null = null;
  for (let losses = 0; ;) {
    const session = new FollowSession(options, tally, end);
    try {
      zxid = await end.orInterrupted(session.catchUp());
      losses = 0;
      options.onCaughtUp(zxid, tally);
      if (!options.once) zxid = await session.followToEnd();
      return { zxid, tally };
    } catch (error) {
      if (error instanceof Interrupted || (end.isRequested && error instanceof SessionLostError)) {
        if (zxid === null) throw new Interrupted();
        throw new CliError(
          `stopped before the final catch-up with the source: the target was in sync at zxid ${zxid}, and later changes may be missing`,
        );
      }
      if (!(error instanceof SessionLostError)) throw error;
      if (++losses > LOSSES_MAX) {
        throw new CliError(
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

/** One attempt to mirror the subtree, using one session with the source and one with the target. */
class FollowSession {
  private source: MirrorSide | null = null;
  private target: MirrorSide | null = null;
  private mirror: Mirror | null = null;
  private changed = new Set<string>();
  private counters: SequenceCounters | null = null;
  private lost: SessionLostError | null = null;
  private wake: () => void = () => undefined;
  private isFollowing = false;
  private isClosed = false;

  constructor(
    private readonly options: FollowOptions,
    private readonly tally: CopyState,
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
    const target = (this.target = await this.open(options.openTarget));
    const counters = (this.counters = new SequenceCounters({ source, target, note: options.note }));
    const onChange = (path: string): void => {
      this.changed.add(path);
      counters.childChanged(path);
      this.wake();
    };
    // Set the watch before walking the tree, so that no change is missed.
    const canFollow = await source.watch(onChange, onLost);
    if (!canFollow && !options.once) {
      throw new CliError(
        `following changes requires recursive watches (ZooKeeper 3.6 or later), which this server does not support; use --once for a one-time copy`,
      );
    }
    await source.sync();
    const mirror = (this.mirror = new Mirror({
      source,
      target,
      acl: options.acl,
      tally,
      counters,
      advance: () => options.progress(tally, this.isFollowing),
    }));
    await mirror.compareAll();
    if (!canFollow) await this.compareUntilEqual(mirror);
    return this.catchUpChanges(source);
  }

  /** Copies changes until a stop is requested. Returns the source zxid that the target has reached by then. */
  async followToEnd(): Promise<string> {
    this.isFollowing = true;
    for (;;) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        this.end.onRequested = resolve;
        if (this.lost !== null || this.end.isRequested || this.changed.size > 0) resolve();
      });
      if (this.lost !== null) throw this.lost;
      if (this.end.isRequested) break;
      await this.copyChanges();
      const pending = (): ReadonlySet<string> => new Set([...this.changed].map(parentOf));
      await this.counters?.raise(pending);
      this.options.progress(this.tally, true);
    }
    const late = new Promise<never>((_, reject) =>
      setTimeout(() => reject(new SessionLostError('no response')), FINAL_CATCH_UP_MS).unref(),
    );
    late.catch(() => undefined);
    return Promise.race([this.source === null ? late : this.catchUpChanges(this.source), late]);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([this.source?.close(), this.target?.close()]);
  }

  private async open(openSide: OpenSide): Promise<MirrorSide> {
    const side = await openSide();
    // If the command was stopped while the session was being opened, close the new session.
    if (this.isClosed) {
      await side.close();
      throw new SessionLostError('closed');
    }
    return side;
  }

  /** Syncs with the source, copies all changes that the watch has delivered by then, and returns the zxid of the sync. */
  private async catchUpChanges(source: MirrorSide): Promise<string> {
    const zxid = await source.sync();
    await this.copyChanges();
    await this.counters?.raise();
    return zxid;
  }

  private async copyChanges(): Promise<void> {
    const { changed } = this;
    this.changed = new Set();
    if (changed.size > 0) await this.mirror?.compare(changed);
  }

  private async compareUntilEqual(mirror: Mirror): Promise<void> {
    const { tally } = this;
    for (let round = 1; round <= ROUNDS_WITHOUT_WATCH; round++) {
      const before = tally.written + tally.deleted;
      await mirror.compareAll();
      if (tally.written + tally.deleted === before) return;
    }
    this.options.note(
      'the source changes faster than it can be compared and does not support recursive watches, so the target may be out of date',
    );
  }
}
