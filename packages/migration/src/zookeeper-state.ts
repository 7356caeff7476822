import type { ImportChange, ImportedSession, ImportedZnode } from '@grove/wire';
import { Ensemble, READ_ATTEMPTS, isReadable, scanSteadily, type Source } from './ensemble/ensemble';
import { membershipInConfig, type Membership } from './ensemble/membership';
import { IF_REMOVED, isSuperseded, whyUnproven, type PossibleMembership } from './ensemble/quorum-proof';
import type { ServerView } from './ensemble/server';
import { Gap, LogFollower } from './log-follower';
import { FileChangedError, MigrationError } from './migration-error';
import { Pacer, type LoadProgress } from './progress';
import type { ServerFiles } from './server-files';
import { loadNewestSnapshot, type LoadedSnapshot } from './snapshot-choice';
import { ORPHAN_TIMEOUT_MS } from './state/data-tree';
import type { Replay } from './state/replay';
import { TreeIndex } from './state/tree-index';
import { storedPath } from './state/znode-path';
import { counterOf, epochOf, hex } from './zxid';

const CONFIG_PATH = '/zookeeper/config';

export interface LoadOptions {
  /** The membership in zoo.cfg. The servers must be a quorum of it, and of the membership in the data unless that is obsolete. */
  readonly membership?: Membership | null | undefined;
  /** The memberships in the other servers' zoo.cfg, which differ during a rolling restart. The servers must be a quorum of each. */
  readonly otherMemberships?: readonly Membership[] | undefined;
  /** The operator's word that the members that only the data lists have been removed. */
  readonly hasRemovedServers?: boolean | undefined;
  /** Turns the errors `unproven` and `digest` into warnings, and skips a server whose newest log is damaged. */
  readonly force?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: LoadProgress) => void) | undefined;
}

export interface ServerSummary {
  readonly label: string;
  /** The content of `myid`. */
  readonly id: number | null;
  readonly currentEpoch: number | null;
  readonly acceptedEpoch: number | null;
  readonly lastZxid: number;
  readonly hasLog: boolean;
  /** True for the server whose log is followed. */
  readonly chosen: boolean;
  /** Why the server could not be read at the last attempt. */
  readonly failure: string | null;
}

/** ZooKeeper's znodes and sessions, read from its servers' files. Call one asynchronous method at a time. */
export class ZooKeeperState {
  private readonly replay: Replay;
  private readonly index: TreeIndex;
  private orphan: string | null = null;
  /** See `isSuperseded`. It stays true, because the servers need not stop in the same epoch. */
  private isStoredSuperseded = false;
  /** The servers as the final read found them. */
  private finalViews: ReadonlyMap<Source, ServerView> | null = null;

  private constructor(
    private readonly ensemble: Ensemble,
    private readonly snapshot: LoadedSnapshot,
    private chosen: Source,
    private readonly options: LoadOptions,
  ) {
    this.replay = snapshot.replay;
    this.index = new TreeIndex(this.replay.tree);
  }

  /** Reads the state of the most recent server, which may be running. It does not demand a quorum: see `whyUnproven`. */
  static async load(servers: readonly ServerFiles[], options: LoadOptions = {}): Promise<ZooKeeperState> {
    const { signal, onProgress = (): void => undefined } = options;
    const ensemble = new Ensemble(servers, options.force === true);
    for (let attempt = 1; ; attempt += 1) {
      try {
        const ranked = await ensemble.scan({ signal, checksPadding: true }, null);
        const state = new ZooKeeperState(ensemble, await loadNewestSnapshot(ranked, { signal, onProgress }), ranked[0], options);
        await state.finishLoading(onProgress);
        return state;
      } catch (error) {
        if (!(error instanceof FileChangedError) || attempt === READ_ATTEMPTS) throw error;
      }
    }
  }

  /** The last transaction that was applied. */
  get lastZxid(): number {
    return this.replay.position.zxid;
  }

  /** An upper bound on the zxids that ZooKeeper has assigned or shown to a client. It never decreases. */
  get zxidBound(): number {
    this.ensemble.zxidBound = Math.max(this.ensemble.zxidBound, this.lastZxid);
    return this.ensemble.zxidBound;
  }

  /** The membership that a reconfiguration has set, or else the one in zoo.cfg, or else the one in the data. Null for a standalone server. */
  get membership(): Membership | null {
    const [stored, configured] = [this.storedMembership(), this.options.membership ?? null];
    return this.isReconfigured() ? (stored ?? configured) : (configured ?? stored);
  }

  get servers(): readonly ServerSummary[] {
    return this.ensemble.sources.map((source) => ({
      label: source.server.files.label,
      id: source.view?.id ?? null,
      currentEpoch: source.view?.currentEpoch ?? null,
      acceptedEpoch: source.view?.acceptedEpoch ?? null,
      lastZxid: source.view?.lastZxid ?? 0,
      hasLog: (source.view?.lastRecord ?? null) !== null,
      chosen: source === this.chosen,
      failure: source.failure?.message ?? null,
    }));
  }

  get znodeCount(): number {
    return this.replay.tree.znodes.count;
  }

  /** The number of logged tree digests that the state has matched. ZooKeeper 3.5 logs none. */
  get digestsVerified(): number {
    return this.replay.digestsVerified;
  }

  /** Sentences to show to the operator. */
  get warnings(): readonly string[] {
    const warnings = this.snapshot.incomplete.map(({ file = '' }) => `${file} is incomplete, so an older snapshot was used.`);
    const torn = this.finalViews?.get(this.chosen)?.torn ?? null;
    if (torn !== null) warnings.push(`${torn}. The server had not acknowledged it, so it was ignored.`);
    const owners = this.replay.tree.missingOwners();
    if (owners.length > 0) {
      const cause = `Ephemeral znodes belong to ${owners.length} closed session(s), such as ${hex(owners[0] ?? 0n)}`;
      warnings.push(`${cause}. They are deleted ${ORPHAN_TIMEOUT_MS / 1000} s after the switch.`);
    }
    const contradiction = this.contradiction();
    if (contradiction !== null) warnings.push(`The result may differ from ZooKeeper's tree: ${contradiction}.`);
    else if (this.replay.position.digestMismatch !== null) {
      const cause = this.replay.hasNonAsciiPath ? "it depends on the servers' locale" : 'ZooKeeper logs a wrong one after some writes';
      warnings.push(`ZooKeeper's tree digest could not be verified, because ${cause}.`);
    }
    return warnings;
  }

  /** Returns null if the servers, as last read, prove that every acknowledged write is there. Otherwise returns the cause and the remedy. */
  whyUnproven(): string | null {
    const { reconfig, zxid } = this.replay.position;
    // A reconfiguration is known to be committed once a later leader has built on it.
    const replaced = reconfig !== null && epochOf(reconfig.zxid) === epochOf(zxid) ? membershipInConfig(reconfig.previous) : null;
    const memberships = [
      { membership: this.storedMembership(), origin: 'in /zookeeper/config', ...(replaced === null && { alternative: IF_REMOVED }) },
      ...this.configuredMemberships().map((membership) => ({ membership, origin: 'in zoo.cfg' })),
      { membership: replaced, origin: 'before the last reconfiguration' },
    ].filter((possible): possible is PossibleMembership => possible.membership !== null);
    return whyUnproven(this.ensemble.sources, this.chosen, memberships, this.options.hasRemovedServers === true);
  }

  /**
   * Yields all znodes, including the built-in ones, by czxid and then by path length. Do not poll during the iteration.
   *
   * @param copiesData If false, the data is valid only until the next poll.
   */
  *znodes(copiesData = true): Iterable<ImportedZnode> {
    for (const record of this.index.records()) yield this.replay.tree.imported(record, copiesData);
  }

  znode(path: string): ImportedZnode | null {
    const record = path === '' ? null : this.replay.tree.znodes.get(storedPath(path));
    return record === null ? null : this.replay.tree.imported(record);
  }

  sessions(): ImportedSession[] {
    return this.replay.tree.sessions();
  }

  session(id: bigint): ImportedSession | null {
    return this.replay.tree.session(id);
  }

  /**
   * Reads the new transactions, and rolls back those that have been truncated. Returns the net changes since the last call that returned, or
   * since `load`, in an order that ImportState accepts. A server that cannot be read is skipped while another can.
   */
  async poll(signal?: AbortSignal): Promise<ImportChange[]> {
    await this.catchUp('poll', signal).catch((error: unknown) => {
      throw error instanceof Gap ? reloadError(error) : error;
    });
    this.checkConsistency();
    return this.replay.tree.takeChanges();
  }

  /** Like `poll`, for an ensemble that has been stopped. Throws `unproven` unless the readable servers give the proof or `force` is set. */
  async finalRead(signal?: AbortSignal): Promise<ImportChange[]> {
    await this.catchUp('final', signal).catch((error: unknown) => {
      if (!(error instanceof Gap)) throw error;
      // Loading again would not help if the servers are too few.
      this.checkProof();
      throw reloadError(error);
    });
    this.checkProof();
    this.checkConsistency();
    this.finalViews = new Map(this.ensemble.sources.filter(isReadable).map((source) => [source, source.view]));
    return this.replay.tree.takeChanges();
  }

  /** Returns the labels of the servers whose log, newest snapshot or epochs have changed since `finalRead`. Rejects if one of its servers cannot be read. */
  async changedSinceFinalRead(signal?: AbortSignal): Promise<string[]> {
    if (this.finalViews === null) throw new Error('finalRead has not succeeded');
    // A standalone server has no epochs, and may log nothing, but since 3.5 it writes a snapshot when it starts.
    const summary = (view: ServerView): string =>
      [view.currentEpoch, view.acceptedEpoch, view.lastZxid, view.lastRecord?.zxid, view.snapshots.at(-1)?.zxid].join();
    const changed = [...this.finalViews].map(async ([{ server }, view]) =>
      summary(await scanSteadily(server, { signal, checksPadding: false })) === summary(view) ? [] : [server.files.label],
    );
    return (await Promise.all(changed)).flat();
  }

  private async finishLoading(onProgress: (progress: LoadProgress) => void): Promise<void> {
    const { signal } = this.options;
    await this.catchUp('load', signal).catch((error: unknown) => {
      if (!(error instanceof Gap)) throw error;
      const remedy = 'Give the dataLogDir if there is one, and the files of the other servers.';
      throw this.snapshot.incomplete[0] ?? new MigrationError('gap', `${error.message}. ${remedy}`);
    });
    const total = this.znodeCount;
    const { orphan, hasNonAsciiPath } = await this.index.build(this.snapshot.location, new Pacer(signal), (fraction) => {
      onProgress({ stage: 'index', file: '', done: Math.floor(fraction * total), total, znodes: total });
    });
    this.orphan = orphan;
    this.replay.hasNonAsciiPath ||= hasNonAsciiPath;
    this.checkConsistency();
    this.replay.tree.trackChanges();
  }

  /** Repeats after a failure, because the servers are read at different moments and one may have failed since it was scanned. */
  private async catchUp(purpose: 'load' | 'poll' | 'final', signal: AbortSignal | undefined): Promise<void> {
    const options = { signal, checksPadding: purpose === 'load' };
    const follower = new LogFollower(this.replay, options, (file, done, total) => {
      if (purpose === 'load') this.options.onProgress?.({ stage: 'logs', file, done, total, znodes: this.znodeCount });
    });
    for (let attempt = 1; ; attempt += 1) {
      try {
        const ranked = await this.ensemble.scan(options, this.chosen);
        // Servers that are merely behind are no reason to roll back while the chosen one is out of reach.
        if (purpose === 'poll' && !isReadable(this.chosen) && ranked[0].view.lastZxid < this.lastZxid) return;
        this.chosen = isReadable(this.chosen) ? this.chosen : ranked[0];
        this.chosen = await follower.catchUp(ranked);
        const stored = this.isReconfigured() ? null : this.storedMembership();
        this.isStoredSuperseded ||= stored !== null && isSuperseded(stored, this.configuredMemberships(), ranked, epochOf(this.lastZxid));
        return;
      } catch (error) {
        const attempts = error instanceof FileChangedError ? READ_ATTEMPTS : 2;
        const isPermanent = error instanceof MigrationError || signal?.aborted === true || !this.ensemble.sources.some(isReadable);
        if (isPermanent || attempt >= attempts) throw error;
      }
    }
  }

  private configuredMemberships(): Membership[] {
    return [this.options.membership ?? [], this.options.otherMemberships ?? []].flat();
  }

  /** Without a reconfiguration, the mzxid of /zookeeper/config is 0 or the start of an epoch. */
  private isReconfigured(): boolean {
    return counterOf(this.znode(CONFIG_PATH)?.mzxid ?? 0) > 0;
  }

  /** Returns the membership in /zookeeper/config, unless it is obsolete. */
  private storedMembership(): Membership | null {
    const { reconfig, zxid } = this.replay.position;
    const isRecent = reconfig !== null && epochOf(reconfig.zxid) === epochOf(zxid);
    if (this.options.hasRemovedServers === true ? !isRecent : this.isStoredSuperseded && !this.isReconfigured()) return null;
    return membershipInConfig(Buffer.from(this.znode(CONFIG_PATH)?.data ?? []).toString());
  }

  private checkProof(): void {
    const reason = this.options.force === true ? null : this.whyUnproven();
    if (reason !== null) throw new MigrationError('unproven', reason);
  }

  private checkConsistency(): void {
    const contradiction = this.options.force === true ? null : this.contradiction();
    if (contradiction === null) return;
    const cause = `${contradiction}, so a transaction log is missing or the servers have diverged`;
    throw new MigrationError(
      'digest',
      `${cause}. Try again without ${this.chosen.server.files.label}, or force the conversion and verify it.`,
    );
  }

  private contradiction(): string | null {
    const { digestMismatch, skippedCounter } = this.replay.position;
    if (this.orphan !== null) return `${JSON.stringify(this.orphan)} has no parent`;
    if (digestMismatch === null || digestMismatch.isExplained || this.replay.hasNonAsciiPath) return skippedCounter;
    return `the tree does not match the digest that ZooKeeper logged with transaction ${hex(digestMismatch.zxid)}`;
  }
}

function reloadError(gap: Gap): MigrationError {
  return new MigrationError('reload', `${gap.message}. Read ZooKeeper's files again from the start.`);
}
