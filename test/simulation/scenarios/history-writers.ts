import type { UnaryCall } from '@grove/engine';
import { SUPERUSER } from '@grove/history/testing/memory-history';
import { CALLERS, randomWrite } from '@grove/history/testing/random-writes';
import type { SeededRandom } from '@grove/test-kit';
import { encodeUtf8, type Operation } from '@grove/wire';
import { SESSIONLESS, type SimulatedCluster } from '../environment/simulated-cluster';
import { SECRET_PREFIX, secretOf } from './history-checks';

const WRITE_EVERY_MS = 110;
const SESSION_TIMEOUT_MS = 1_500;
type Session = Pick<UnaryCall, 'sessionId' | 'sessionSecret'>;
const CALL = { ...SESSIONLESS, caller: { identities: SUPERUSER } };

/** Callers with different identities that compete for a few paths, through all replicas. No write is retried. */
export class HistoryWriters {
  isPaused = false;
  private session: Session = SESSIONLESS;
  private secrets = 0;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly random: SeededRandom,
  ) {}

  start(): void {
    const { random } = this;
    this.cluster.loop.after(random.exponential(WRITE_EVERY_MS), null, () => {
      this.start();
      if (this.isPaused) return;
      if (random.chance(0.05)) this.openSession();
      for (let count = 1 + random.below(4); count > 0; count -= 1)
        this.write(randomWrite(random), { ...(random.chance(1 / 3) && this.session), caller: { identities: random.pick(CALLERS) } });
    });
  }

  /** Stores a secret, deletes it after a while, and then purges the history. */
  purgeSecret(): void {
    const path = `${SECRET_PREFIX}${(this.secrets += 1)}x`;
    const purge = (): void =>
      this.cluster.withEngine(this.random.pick(this.cluster.replicas), (engine) => engine.purgeHistory(CALL, () => undefined));
    this.write({ type: 'create', path, data: encodeUtf8(secretOf(path)), kind: 'persistent', sequential: false }, {}, () => {
      this.cluster.loop.after(this.random.exponential(200), null, () => this.write({ type: 'delete', path, version: null }, {}, purge));
    });
  }

  /** The previous session is left to expire. */
  private openSession(): void {
    const caller = { identities: this.random.pick(CALLERS) };
    this.cluster.withEngine(this.random.pick(this.cluster.replicas), (engine) => {
      engine.openSession(
        SESSION_TIMEOUT_MS,
        (result) => {
          if (result.ok) this.session = { sessionId: result.value.sessionId, sessionSecret: result.value.sessionSecret };
        },
        caller,
      );
    });
  }

  private write(operation: Operation, fields: Partial<UnaryCall>, done?: () => void): void {
    this.cluster.call(this.random.pick(this.cluster.replicas), operation, done, { ...CALL, ...fields });
  }
}
