import { MigrationError, ZooKeeperState, type LoadOptions, type ServerFiles } from '@grove/migration';
import { Tree } from '@grove/tree';
import { TEST_LIMITS, TreeDriver } from '@grove/tree/testing/tree-driver';
import { EntryKind, ErrorCode, type ImportBatch, type ImportChange, encodeMessage } from '@grove/wire';
import { pause } from '../../cluster/until';

const POLL_MS = 15;
/** Small, so that the changes of one poll are often split. */
const BATCH_CHANGES = 50;
const IMPORT_FEATURE_LEVEL = 4;

/** Follows an ensemble as `grove migrate` does, and applies the changes to Grove's state machine. */
export class Follower {
  /** Everything that the state machine has been sent. */
  batches: ImportBatch[] = [];
  reloads = 0;
  private driver = newDriver();
  private polling: Promise<void> = Promise.resolve();
  private isPolling = false;

  private constructor(
    private readonly servers: readonly ServerFiles[],
    private readonly options: LoadOptions,
    public state: ZooKeeperState,
  ) {
    this.sendAll();
  }

  static async load(servers: readonly ServerFiles[], options: LoadOptions = {}): Promise<Follower> {
    return new Follower(servers, options, await ZooKeeperState.load(servers, options));
  }

  get tree(): Tree {
    return this.driver.tree;
  }

  start(): void {
    this.isPolling = true;
    this.polling = (async (): Promise<void> => {
      for (; this.isPolling; await pause(POLL_MS)) await this.read('poll');
    })();
    // `stop` reports the failure.
    this.polling.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.isPolling = false;
    await this.polling;
  }

  async read(method: 'poll' | 'finalRead'): Promise<void> {
    try {
      this.send(await this.state[method]());
    } catch (error) {
      if (!(error instanceof MigrationError) || error.code !== 'reload') throw error;
      this.reloads += 1;
      this.state = await ZooKeeperState.load(this.servers, this.options);
      this.driver = newDriver();
      this.batches = [];
      this.sendAll();
      this.send(await this.state[method]());
    }
  }

  private sendAll(): void {
    this.send(this.state.sessions().map((session) => ({ session })));
    this.send([...this.state.znodes()].map((znode) => ({ znode })));
  }

  private send(changes: readonly ImportChange[]): void {
    const sourceZxid = this.state.zxidBound;
    this.driver.zxid = Math.max(this.driver.zxid, sourceZxid + 2 ** 32);
    for (let start = 0; start < changes.length; start += BATCH_CHANGES) {
      const sequence = this.batches.length + 1;
      const batch = { runId: 1, sequence, sourceZxid, changes: changes.slice(start, start + BATCH_CHANGES), finish: false };
      const { code, answer } = this.driver.entry(EntryKind.import, encodeMessage('ImportStateRequest', batch));
      if (code !== ErrorCode.OK) throw new Error(`the state machine refused a batch: ${answer?.message ?? code}`);
      this.batches.push(batch);
    }
  }
}

function newDriver(): TreeDriver {
  const driver = new TreeDriver(new Tree({ ...TEST_LIMITS, maxDataBytes: 1 << 20 }));
  driver.raiseFeatureLevel(IMPORT_FEATURE_LEVEL);
  return driver;
}
