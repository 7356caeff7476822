import type { HoldRequest, HoldResponse, RecipeService } from '@grove/recipes';
import type { HoldKind } from '@grove/wire';
import { Phase, type EventOwner, type EventQueue } from '../environment/event-queue';
import type { SeededRandom } from '@grove/test-kit';
import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';

const CALL_MS = 1_000;
const RENEW_MS = 250;
const AGAIN_MS = 10;
const STEP_MS = 20;

export interface LockRequestSpec {
  readonly path: string;
  readonly kind: HoldKind;
  readonly permits: number;
  readonly timeoutMs: number;
}

/** One acquisition of the lock, from the caller's point of view. */
export interface LockClaim {
  readonly caller: LockCaller;
  readonly token: number;
  /** The simulated time until which the caller may assume that it holds the lock. A later response may extend this time. */
  untilMs: number;
  /** Whether the caller has finished its work or released the lock node. */
  isOver: boolean;
}

/** Checks the callers' claims for mutual exclusion. */
export interface LockChecker {
  /** Called when a caller acquires the lock or extends the lock's validity period. */
  onHeld(claim: LockClaim): void;
  /** Called before each work step, after the caller has checked by its own clock that it still holds the lock. */
  onStep(claim: LockClaim): void;
}

/**
 * A simulated client of the Hold RPC, with its own clock and event loop. It follows the rules for locks in
 * docs/guides/grpc.md. It can be paused and resumed, and its requests and responses can be lost, delayed or duplicated.
 */
export class LockCaller implements EventOwner {
  alive = true;
  pausedUntilMs = 0;
  turns = 0;
  lost = 0;
  private id = '';
  private token = 0;
  private releases = false;
  private claim: LockClaim | null = null;
  private finishing = false;
  /** Number of calls made. Only the response to the latest call is processed. */
  private calls = 0;
  private next: number;

  constructor(
    readonly name: string,
    readonly spec: LockRequestSpec,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    /** Speed of the caller's clock, in clock milliseconds per simulated millisecond. */
    private readonly clockRate: number,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly holdingOf: (process: ReplicaProcess) => RecipeService | undefined,
    private readonly checker: LockChecker,
    /** Factor applied to the lock's validity period. A value above 1 is a deliberate bug for testing the checker. */
    private readonly validityFactor: number,
  ) {
    this.next = random.below(replicas.length);
  }

  run(action: () => void): void {
    action();
  }

  /** Whether the caller has no lock node and will not request another. */
  get isIdle(): boolean {
    return !this.alive || (this.finishing && this.id === '');
  }

  start(): void {
    this.later(this.random.exponential(100), () => this.begin());
  }

  /** Makes the caller stop after it has finished with the lock that it currently holds or is waiting for. */
  finish(): void {
    this.finishing = true;
  }

  /** Simulates a crash: the caller sends nothing more. */
  kill(): void {
    this.alive = false;
    if (this.claim !== null) this.claim.isOver = true;
  }

  private begin(): void {
    if (this.finishing) return;
    this.id = this.newId();
    this.token = 0;
    this.releases = false;
    this.call();
  }

  private newId(): string {
    return Array.from(this.random.bytes(16), (byte) => byte.toString(16).padStart(2, '0')).join('');
  }

  /** Whether the caller holds the lock according to its own clock. */
  private get holds(): boolean {
    return this.claim !== null && this.queue.nowMs < this.claim.untilMs;
  }

  private call(): void {
    const { random, spec } = this;
    const request: HoldRequest = {
      ...spec,
      id: this.id,
      data: null,
      token: this.token,
      waitMs: random.chance(0.5) ? 0 : Math.ceil(random.between(1, 800)),
      release: this.releases,
      credentials: [],
    };
    const sentMs = this.queue.nowMs;
    const number = (this.calls += 1);
    let isSettled = false;
    const cancels: (() => void)[] = [];
    const settle = (response: HoldResponse | null): void => {
      if (isSettled) return;
      isSettled = true;
      // Cancel the call on the server shortly afterwards, as happens when the caller disconnects or its connection is reset.
      this.queue.after(random.between(0, 5), null, Phase.io, () => cancels.forEach((cancel) => cancel()));
      if (response !== null) this.onResponse(request, response, sentMs);
      this.later(response?.state === 'held' ? RENEW_MS : AGAIN_MS, () => {
        if (number === this.calls) this.continueOrEnd();
      });
    };
    this.later(CALL_MS, () => settle(null));
    this.next = (this.next + 1) % this.replicas.length;
    this.send(request, this.next, random.between(0.1, 5), settle, cancels);
    // Simulate a duplicate request from a proxy or a retry. The duplicate may arrive very late, and its response is discarded.
    if (random.chance(0.1)) this.send(request, random.below(this.replicas.length), random.exponential(1_500), () => {}, []);
  }

  private send(
    request: HoldRequest,
    at: number,
    delayMs: number,
    settle: (response: HoldResponse | null) => void,
    cancels: (() => void)[],
  ): void {
    const { queue, random } = this;
    const process = this.replicas[at]?.process ?? null;
    const respond = (response: HoldResponse | null): void => {
      if (!random.chance(0.05)) queue.after(random.between(0.1, 5), this, Phase.io, () => settle(response));
    };
    if (process === null) {
      respond(null);
      return;
    }
    queue.after(delayMs, process, Phase.io, () => {
      const call = this.holdingOf(process)?.hold(request, { credentials: [], caller: { identities: ['ip:10.0.0.1'] } }, (result) => {
        process.effect();
        respond(result.ok ? result.value : null);
      });
      cancels.push(() => queue.after(0, process, Phase.io, () => call?.cancel()));
    });
  }

  private onResponse(request: HoldRequest, response: HoldResponse, sentMs: number): void {
    if (request.id !== this.id) return;
    if (response.state === 'lost') {
      this.onLost();
      return;
    }
    this.token = response.token;
    if (response.state === 'queued') return;
    const untilMs = sentMs + (response.validMs * this.validityFactor) / this.clockRate;
    if (this.claim === null) {
      this.claim = { caller: this, token: response.token, untilMs, isOver: false };
      if (this.holds) {
        this.checker.onHeld(this.claim);
        this.later(0, () => this.work(this.random.exponential(300)));
      } else this.claim = null;
    } else if (!this.releases) {
      this.claim.untilMs = untilMs;
      this.checker.onHeld(this.claim);
    }
  }

  private onLost(): void {
    this.id = '';
    if (this.claim !== null) {
      this.claim.isOver = true;
      if (this.releases) this.turns += 1;
      else this.lost += 1;
      this.claim = null;
    }
    this.later(this.random.exponential(50), () => this.begin());
  }

  /** Sends the next Hold call, or ends the acquisition if the work is done or the lock's validity period has expired. */
  private continueOrEnd(): void {
    if (this.id === '') return;
    if (this.claim !== null && !this.holds) {
      this.onLost();
      return;
    }
    this.call();
  }

  private work(leftMs: number): void {
    const { claim } = this;
    if (claim === null || this.releases) return;
    if (this.holds) this.checker.onStep(claim);
    // Abandon the work once the lock is lost.
    if (this.holds && leftMs > 0) {
      this.later(STEP_MS, () => this.work(leftMs - STEP_MS));
      return;
    }
    if (!this.holds) this.lost += 1;
    claim.isOver = true;
    this.releases = true;
    this.call();
  }

  private later(delayMs: number, action: () => void): void {
    this.queue.after(delayMs / this.clockRate, this, Phase.timer, action);
  }
}
