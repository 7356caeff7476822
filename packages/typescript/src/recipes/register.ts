import { randomUUID } from 'node:crypto';
import { ErrorCode, bytesOf, type DataInput, type DataResult, type GroveClient } from '../index';
import { boundedWait } from './bounded-call';
import { endsSession, hasCode } from './errors';
import { REFUSED_RETRY_MS, isSessionEnded, type Sessions } from './sessions';
import { SetupLoop } from './setup-loop';
import { readAndWatch, type WaitOptions } from './waiting';
import { checkedPath, createWithParents, retryThrottled, remove } from './znodes';

/**
 * The registration of a service instance. If its znode is lost, for example with the session, the instance is registered again. If another
 * client overwrites its data, the data is restored.
 */
export class Registration implements AsyncDisposable {
  private readonly setupLoop: SetupLoop;
  private at: { readonly client: GroveClient; readonly znode: string } | null = null;
  private isRemoved = false;

  /**
   * Use {@link Recipes.register} instead.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    /** The path of the service. */
    readonly path: string,
    private data: DataInput | null,
  ) {
    checkedPath(path);
    this.setupLoop = new SetupLoop(sessions, path, (client) => this.create(client));
  }

  /** Resolves after the initial registration. {@link Recipes.register} already waits for the initial registration before it returns. */
  async ready(): Promise<this> {
    await this.setupLoop.ready;
    return this;
  }

  /** The path of the instance's znode; null while the instance is being registered again. */
  get znode(): string | null {
    return this.at?.znode ?? null;
  }

  /** Replaces the instance's data. Later re-registrations also use the new data. `options` limit only the wait for the cluster. */
  update(data: DataInput | null, options?: WaitOptions): Promise<void> {
    return boundedWait(this.path, options, this.store(data));
  }

  private async store(data: DataInput | null): Promise<void> {
    // Validate the data before storing it. Invalid data would make every later registration fail.
    if (data !== null) bytesOf(data, `the data of ${this.path}`);
    this.data = data;
    const { at } = this;
    if (at === null) return;
    try {
      await retryThrottled(this.sessions, () => at.client.setData(at.znode, data));
    } catch (error) {
      // Ignore a missing znode or an ended session, because the instance is then about to be registered again with the new data.
      if (!hasCode(error, ErrorCode.NONODE) && !endsSession(error)) throw error;
    }
  }

  /**
   * Deregisters the instance. Resolves like {@link Hold.release}, usually once its znode is deleted. `options` limit only the wait.
   */
  remove(options?: WaitOptions): Promise<void> {
    return boundedWait(this.path, options, this.deregister());
  }

  private async deregister(): Promise<void> {
    this.isRemoved = true;
    this.setupLoop.stop();
    if (this.at !== null) await remove(this.sessions, this.at.client, this.at.znode);
  }

  /** Calls `remove`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.remove();
  }

  /** Creates the instance's znode with a new name, so that it cannot collide with the znode of an expiring session. */
  private async create(client: GroveClient): Promise<void> {
    this.at = null;
    const { data } = this;
    const { path: znode } = await createWithParents(this.sessions, client, `${this.path}/_c_${randomUUID()}-instance-`, data, {
      ephemeral: true,
      sequential: true,
    });
    this.at = { client, znode };
    if (this.isRemoved) await remove(this.sessions, client, znode);
    else if (this.data !== data) await this.update(this.data);
    void this.maintain(client, znode);
  }

  private async restoreData(client: GroveClient, znode: string, { data: stored, stat }: Pick<DataResult, 'data' | 'stat'>): Promise<void> {
    const { data } = this;
    const bytes = bytesOf(data ?? '', `the data of ${this.path}`);
    if (bytes.length === stored.length && bytes.every((byte, at) => byte === stored[at])) return;
    try {
      await retryThrottled(this.sessions, () => client.setData(znode, data, { version: stat.version }));
    } catch (error) {
      // After a further change, the watch fires and the data is compared again.
      if (hasCode(error, ErrorCode.BADVERSION, ErrorCode.NONODE) || endsSession(error)) return;
      this.sessions.notify({ type: 'failed', path: this.path, error });
    }
  }

  private async maintain(client: GroveClient, znode: string): Promise<void> {
    let wasReadable = false;
    while (!this.isRemoved && !this.sessions.isClosed) {
      try {
        const { node, changed } = await readAndWatch(client, znode);
        wasReadable = true;
        if (node !== null) await this.restoreData(client, znode, node);
        if ((await changed) !== 'deleted') continue;
        this.setupLoop.rerun();
        return;
      } catch (error) {
        // If the session has ended, `SetupLoop` registers the instance again. A client without READ permission cannot detect a deletion.
        if (isSessionEnded(client.state) || (hasCode(error, ErrorCode.NOAUTH) && !wasReadable)) return;
        await this.sessions.sleep(REFUSED_RETRY_MS);
      }
    }
  }
}
