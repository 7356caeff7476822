import type { EngineApi, UnaryCall } from '@grove/engine';
import { SUPERUSER } from '@grove/history/testing/memory-history';
import { CALLERS, randomWrite } from '@grove/history/testing/random-writes';
import type { SeededRandom } from '@grove/test-kit';
import { encodeOperation, encodeUtf8, type Operation } from '@grove/wire';
import { Phase, type EventQueue } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { SECRET_PREFIX, secretOf } from './history-checks';

const WRITE_EVERY_MS = 110;
const SESSION_TIMEOUT_MS = 1_500;
type Session = Pick<UnaryCall, 'sessionId' | 'sessionSecret'>;
const NO_SESSION: Session = { sessionId: 0, sessionSecret: new Uint8Array(0) };
const CALL = { linearizable: false, minZxid: 0, caller: { identities: SUPERUSER } };

/** Callers with different identities that compete for a few paths, through all replicas. No write is retried. */
export class HistoryWriters {
  isPaused = false;
  private session = NO_SESSION;
  private secrets = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly pickReplica: () => SimulatedReplica,
  ) {}

  start(): void {
    const { random } = this;
    this.queue.after(random.exponential(WRITE_EVERY_MS), null, Phase.io, () => {
      this.start();
      if (this.isPaused) return;
      if (random.chance(0.05)) this.openSession();
      for (let count = 1 + random.below(4); count > 0; count -= 1)
        this.write(randomWrite(random), {
          ...random.pick([NO_SESSION, NO_SESSION, this.session]),
          caller: { identities: random.pick(CALLERS) },
        });
    });
  }

  /** Stores a secret, deletes it after a while, and then purges the history. */
  purgeSecret(): void {
    const path = `${SECRET_PREFIX}${(this.secrets += 1)}x`;
    const purge = (): void => this.onEngine((engine) => engine.purgeHistory({ ...CALL, ...NO_SESSION }, () => undefined));
    this.write({ type: 'create', path, data: encodeUtf8(secretOf(path)), kind: 'persistent', sequential: false }, {}, () => {
      this.queue.after(this.random.exponential(200), null, Phase.io, () => this.write({ type: 'delete', path, version: null }, {}, purge));
    });
  }

  /** The previous session is left to expire. */
  private openSession(): void {
    const caller = { identities: this.random.pick(CALLERS) };
    this.onEngine((engine) => {
      engine.openSession(
        SESSION_TIMEOUT_MS,
        (result) => {
          if (result.ok) this.session = { sessionId: result.value.sessionId, sessionSecret: result.value.sessionSecret };
        },
        caller,
      );
    });
  }

  private write(operation: Operation, options: Partial<UnaryCall>, callback: () => void = () => undefined): void {
    this.onEngine((engine) => engine.call({ ...CALL, ...NO_SESSION, ...options, operation: encodeOperation(operation) }, callback));
  }

  private onEngine(call: (engine: EngineApi) => void): void {
    const { process } = this.pickReplica();
    const engine = process?.engine ?? null;
    if (engine !== null) this.queue.after(0, process, Phase.io, () => call(engine));
  }
}
