import { setImmediate as nextTick } from 'node:timers/promises';
import { SUPERUSER } from '@grove/history/testing/memory-history';
import {
  Cluster,
  Planner,
  SubtreeError,
  Transfer,
  copyOf,
  isProblem,
  planAll,
  readSource,
  restoreHistory,
  writeRestored,
  type Answer,
  type Request,
  type Step,
  type Znode,
} from '@grove/subtree';
import { SeededRandom } from '@grove/test-kit';
import { ErrorCode, Right, isWrite, type PastZnode, type RestoreStep } from '@grove/wire';
import { isWithin } from '@grove/wire/client/znode-path';
import { Trace } from '../trace';
import { ViolationError } from '../violation';
import { plantedRequest, type SubtreeFault } from './subtree-faults';
import { ANN, SubtreeWorld, changedPaths, isPublic, nextNumberOf, type State, type ZnodeState } from './subtree-world';

const JOBS = ['copy', 'move', 'move', 'restore', 'restore', 'restoreBackup'] as const;
const [SOURCE, DESTINATION] = ['/app', '/copy'];

export interface SubtreeRunStats {
  readonly job: (typeof JOBS)[number];
  crashes: number;
  lateWrites: number;
  rivalWrites: number;
  /** 1 if the interrupted runs were compared with an uninterrupted one that succeeded. */
  converged: number;
}

class Crash extends Error {}

function describeRequest(request: Request): string {
  const parts = 'parts' in request ? request.parts : [request];
  return parts.map((part) => ('path' in part ? `${part.type} ${part.path}` : part.type)).join(', ');
}

/** What the user agreed to in one attempt. */
interface Confirmation {
  /** The znodes as the user saw them, or as the attempt has left them. */
  seen: Map<string, ZnodeState>;
  actions: ReadonlyMap<string, string> | null;
  /** The state that the attempt's first request saw. */
  initial?: State;
}

/**
 * Runs one copy, move or restore on a real tree and its real history. The seed orders the requests in flight, throttles them, lets other
 * clients write between any two, and ends the job at any point, as a crash or a leader change does. Each write that was in flight is then
 * lost, applied, or applied during a later attempt.
 */
export class SubtreeRun {
  readonly stats: SubtreeRunStats;
  /** The run has no clock, so each line begins with the tree's zxid. */
  readonly trace: Trace;
  private readonly random: SeededRandom;
  private readonly world: SubtreeWorld;
  private readonly caller: readonly string[];
  private readonly maxMultiParts: number;
  private readonly overwrites: boolean;
  private readonly hasRivals: boolean;
  /** The state to reproduce, and its zxid. */
  private readonly past: State;
  private readonly pastZxid: number;
  /** The zxid at which the job begins. */
  private readonly damagedZxid: number;
  private readonly lateWrites: (() => void)[] = [];
  /** The czxids of the znodes that the job has created. */
  private readonly created = new Set<number>();

  constructor(
    private readonly seed: number,
    private readonly planted: SubtreeFault | null = null,
    isTraced = false,
  ) {
    this.trace = new Trace(isTraced, () => this.world.history.zxid);
    const random = (this.random = new SeededRandom(seed, 1));
    const job = random.pick(JOBS);
    this.stats = { job, crashes: 0, lateWrites: 0, rivalWrites: 0, converged: 0 };
    this.caller = random.pick([SUPERUSER, SUPERUSER, ANN, ANN, ['ip:10.0.0.1']]);
    this.maxMultiParts = random.pick([4, 8, 20, 1_000]);
    this.overwrites = random.chance(0.6);
    this.hasRivals = random.chance(0.6);
    const world = (this.world = new SubtreeWorld(random.fork()));
    world.grow(SOURCE, 3 + random.below(25), job !== 'move');
    [this.past, this.pastZxid] = [world.state, world.history.zxid];
    for (let count = this.isRestore ? random.below(12) : 0; count > 0; count -= 1) world.change(SOURCE);
    for (const path of world.state.keys()) if (this.isRestore && random.chance(0.2)) world.edit(path);
    if (this.isRestore && random.chance(0.5)) world.write({ type: 'delete', path: SOURCE, version: null, subtree: true });
    this.damagedZxid = world.history.zxid;
  }

  /** Throws if a property is violated. */
  async run(): Promise<SubtreeRunStats> {
    for (let count = this.random.below(4); count >= 0; count -= 1) await this.attempt(true);
    for (const apply of this.lateWrites.splice(0)) apply();
    const succeeded = await this.attempt(false);
    if (this.hasRivals) return this.stats;
    const twin = new SubtreeRun(this.seed);
    if (!(await twin.attempt(false))) return this.stats;
    twin.checkComplete();
    // A caller that may not read what it has restored cannot tell that nothing is left to do. The state must converge nevertheless.
    const isReadable = [...this.world.state.values()].every(({ acl }) => isPublic(acl) || this.caller === ANN || this.caller === SUPERUSER);
    if (!succeeded && isReadable)
      throw new ViolationError('a rerun converges', 'the last run failed, although an uninterrupted one succeeds');
    const contentsOf = ({ world }: SubtreeRun): string =>
      JSON.stringify([...world.state].map(([path, { content }]) => path + content).sort());
    if (contentsOf(this) !== contentsOf(twin))
      throw new ViolationError('a rerun converges', `${contentsOf(this)} differs from ${contentsOf(twin)}`);
    this.checkComplete();
    this.stats.converged = 1;
    return this.stats;
  }

  private get isRestore(): boolean {
    return this.stats.job.startsWith('restore');
  }

  /** Returns true if the job has reported success. */
  private async attempt(hasFaults: boolean): Promise<boolean> {
    const { random, stats } = this;
    this.trace.add('job', `attempts a ${stats.job}, ${hasFaults ? 'with' : 'without'} faults`);
    const confirmation: Confirmation = { seen: new Map(), actions: null };
    const pending: { readonly request: Request; readonly resolve: (answer: Answer) => void; readonly reject: (error: Error) => void }[] =
      [];
    const [crashChance, rivalChance] = hasFaults ? [random.pick([0, 0.05, 0.2]), this.hasRivals ? random.pick([0.05, 0.3]) : 0] : [0, 0];
    const interfere = (): void => {
      if (this.lateWrites.length > 0 && random.chance(0.1)) this.lateWrites.shift()?.();
      while (random.chance(rivalChance)) this.rivalWrite();
    };
    const progress = { hasCrashed: false, outcome: null as boolean | Error | null };
    const cluster = new Cluster({
      limits: { maxDataBytes: 1 << 20, maxFrameBytes: 1 << 22, maxMultiParts: this.maxMultiParts },
      concurrency: random.pick([1, 4, 64]),
      throttledMsMax: 10_000,
      execute: (request) =>
        progress.hasCrashed ? Promise.reject(new Crash()) : new Promise((resolve, reject) => pending.push({ request, resolve, reject })),
      readAt: async (path, zxid) => {
        const { history } = this.world;
        const znodes: PastZnode[] = [];
        const request = { path, at: { zxid }, depth: -1, withoutData: false };
        for await (const response of history.queries.readAt(request, history.context(this.caller))) znodes.push(...response.znodes);
        return znodes;
      },
      sleep: () => Promise.resolve(),
    });
    this.job(cluster, confirmation, () => [0, 1, 2].forEach(interfere)).then(
      (succeeded) => (progress.outcome = succeeded),
      (error: unknown) => (progress.outcome = isReported(error) ? false : (error as Error)),
    );
    for (await nextTick(); progress.outcome === null || pending.length > 0; await nextTick()) {
      const [next] = pending.length === 0 ? [] : pending.splice(random.below(pending.length), 1);
      if (next === undefined) continue;
      interfere();
      // The most revealing moment for a change is just before a write to the same znode.
      const targets = next.request.type === 'multi' ? next.request.parts : next.request.type === 'setAcl' ? [next.request] : [];
      if (targets.length > 0 && random.chance(rivalChance)) this.rivalWrite(random.pick<{ readonly path: string }>(targets).path);
      const apply = (): Answer => this.apply(next.request, confirmation);
      if (!progress.hasCrashed && isWrite(next.request.type) && random.chance(crashChance))
        [progress.hasCrashed, stats.crashes] = [true, stats.crashes + 1];
      if (progress.hasCrashed) {
        const faultKind = isWrite(next.request.type) ? random.below(3) : 0;
        if (faultKind === 1) apply();
        if (faultKind === 2) stats.lateWrites += Math.sign(this.lateWrites.push(apply));
        next.reject(new Crash());
      } else if (hasFaults && random.chance(0.03))
        next.resolve({ code: ErrorCode.THROTTLEDOP, zxid: 0, message: '', retryAfterMs: 1, result: null });
      else next.resolve(apply());
    }
    if (progress.outcome instanceof Error) throw progress.outcome;
    return progress.outcome;
  }

  /** Drives the package as the CLI and the replica do. `waitForUser` lets time pass at the prompt. */
  private async job(cluster: Cluster, confirmation: Confirmation, waitForUser: () => void): Promise<boolean> {
    const { job } = this.stats;
    const { history } = this.world;
    if (job === 'copy' || job === 'move') {
      const isMove = job === 'move';
      if (isMove && !this.world.state.has(SOURCE)) return true;
      const planner = new Planner(cluster, 'data');
      async function* steps(): AsyncGenerator<Step[]> {
        const read: Znode[] = [];
        for await (const znodes of readSource(cluster, { source: SOURCE, destination: DESTINATION, isMove, withAcls: true })) {
          read.push(...znodes);
          yield planner.plan(znodes);
        }
        checkOneState(read, confirmation.initial);
      }
      const { kept, stale, lowCounters } = await new Transfer(cluster, { moved: isMove ? SOURCE : null }).run(steps());
      return kept.length + stale.length + lowCounters.length === 0;
    }
    if (job === 'restoreBackup') {
      const saved = [...this.past]
        .filter(([, { stat }]) => stat.kind !== 'ephemeral')
        .map(([path, { stat, data, acl }]) => copyOf(path, stat, data, acl));
      const steps: Step[] = [];
      for await (const batch of planAll(new Planner(cluster, this.overwrites ? 'dataAndAcl' : 'nothing'), saved)) steps.push(...batch);
      confirmation.actions = new Map(steps.map(({ path, action }) => [path, action]));
      waitForUser();
      const split = this.random.below(steps.length + 1);
      let succeeded = true;
      for await (const results of writeRestored(cluster, [steps.slice(0, split), steps.slice(split)], 'nothing')) {
        succeeded &&= !results.some((result) => isProblem(result) || result.hasLowCounter);
      }
      return succeeded;
    }
    const call = async (dryRun: boolean, zxid: number): Promise<RestoreStep[]> => {
      const { overwrites: overwrite } = this;
      const request = {
        path: SOURCE,
        at: { zxid: this.pastZxid },
        dryRun,
        overwrite,
        deleteNewer: overwrite,
        previewedZxid: zxid,
        withoutDescendants: false,
      };
      const [{ queries }, context, steps] = [history, history.context(this.caller), [] as RestoreStep[]];
      for await (const response of restoreHistory(cluster, (comparison) => queries.diffForRestore(comparison, context), request))
        steps.push(...response.steps);
      return steps;
    };
    const previewedZxid = history.zxid;
    confirmation.seen = new Map(this.world.state);
    confirmation.actions = new Map((await call(true, 0)).map(({ path, action }) => [path, action]));
    waitForUser();
    return !(await call(false, this.planted === 'preview-ignored' ? 0 : previewedZxid)).some(isProblem);
  }

  private apply(request: Request, confirmation: Confirmation): Answer {
    const before = this.world.state;
    // A source is read as of the first read, which follows a sync.
    if (request.type !== 'sync') confirmation.initial ??= before;
    const response = this.world.execute(plantedRequest(request, this.planted), this.caller);
    const after = this.world.state;
    if (this.trace.enabled) this.trace.add('job', `${describeRequest(request)}: code ${response.code}`);
    // A plan that is made from reads shows each znode as it was when its Stat was read.
    const shown = request.type === 'multiRead' ? request.parts : request.type === 'getData' ? [request] : [];
    for (const { path } of confirmation.actions === null ? shown : []) {
      const znode = after.get(path);
      if (znode !== undefined) confirmation.seen.set(path, znode);
    }
    for (const path of before === after ? [] : changedPaths(before, after)) {
      const [old, now] = [before.get(path), after.get(path)];
      if (old === undefined) this.created.add(response.zxid);
      if (now !== undefined && isPublic(now.acl) && now.content.includes('"secret'))
        throw new ViolationError('no secret becomes public', `${path} is ${now.content}`);
      if (this.isRestore) this.checkConfirmed(path, before, after, confirmation);
      else if (path.startsWith(SOURCE)) {
        const copy = after.get(DESTINATION + path.slice(SOURCE.length));
        if (this.stats.job !== 'move' || now !== undefined || copy?.content !== old?.content) {
          throw new ViolationError(
            'a move never deletes a znode without an identical copy',
            `${path} was ${old?.content}, and its copy is ${copy?.content}`,
          );
        }
      }
    }
    return { retryAfterMs: 0, ...response };
  }

  private checkConfirmed(path: string, before: State, after: State, { seen, actions }: Confirmation): void {
    const [old, now, shown, action] = [before.get(path), after.get(path), seen.get(path), actions?.get(path)];
    const isAsShown = old?.stat.czxid === shown?.stat.czxid && old?.content === shown?.content;
    const keepsData = old?.stat.mzxid === now?.stat.mzxid;
    const hasShownAcl = old?.stat.czxid === shown?.stat.czxid && JSON.stringify(old?.acl) === JSON.stringify(shown?.acl);
    const hasTemporaryAcl = old?.acl.some(({ rights }) => rights === (Right.admin | Right.create | Right.delete)) === true;
    let isConfirmed = (keepsData && hasTemporaryAcl) || (action === 'overwrite' && (keepsData ? hasShownAcl : isAsShown));
    if (old === undefined) isConfirmed = action === 'create' && String(now?.data) === String(this.past.get(path)?.data);
    if (now === undefined) isConfirmed = action === 'delete' && isAsShown;
    if (!isConfirmed)
      throw new ViolationError(
        'a restore writes only what was confirmed',
        `${path} (${action}) changed from ${old?.content} to ${now?.content}`,
      );
    if (now !== undefined) seen.set(path, now);
  }

  private rivalWrite(path?: string): void {
    const { world, random } = this;
    const [before, zxid] = [world.state, world.history.zxid];
    this.stats.rivalWrites += 1;
    world.change(this.isRestore || random.chance(0.5) ? SOURCE : DESTINATION, path);
    if (this.trace.enabled) this.trace.add('rival', `changes ${[...changedPaths(before, world.state)].join(', ') || 'nothing'}`);
    for (const parent of this.isRestore ? world.numbers.keys() : []) {
      const [last, stat] = [world.numbers.get(parent)?.at(-1), before.get(parent)?.stat];
      const isRestored = stat !== undefined && stat.kind !== 'container' && this.created.has(stat.czxid);
      if (isRestored && last !== undefined && last.zxid > zxid && last.number <= this.highestKnownNumber(parent)) {
        throw new ViolationError('no sequence number repeats', `${parent} issued ${last.number} again`);
      }
    }
  }

  /** A backup knows only the numbers before it was saved, and a restore from the history only those before it began. */
  private highestKnownNumber(parent: string): number {
    const untilZxid = this.stats.job === 'restore' ? this.damagedZxid : this.pastZxid;
    const sinceZxid = this.past.get(parent)?.stat.czxid ?? Infinity;
    const known = (this.world.numbers.get(parent) ?? []).filter(({ zxid }) => zxid > sinceZxid && zxid <= untilZxid);
    return Math.max(-1, ...known.map(({ number }) => number));
  }

  /** Checks the state after a run that has reported success. */
  private checkComplete(): void {
    const { state } = this.world;
    for (const [source, { content, stat }] of this.past) {
      const path = this.isRestore ? source : DESTINATION + source.slice(SOURCE.length);
      const now = state.get(path);
      if (stat.kind === 'ephemeral') continue;
      if (now === undefined || (now.content !== content && (!this.isRestore || this.overwrites))) {
        throw new ViolationError('success means complete', `${path} is ${now?.content} instead of ${content}`);
      }
      if (now.stat.kind !== 'container' && nextNumberOf(now.stat) <= this.highestKnownNumber(source)) {
        throw new ViolationError('no sequence number repeats', `${path} continues at ${nextNumberOf(now.stat)}`);
      }
    }
    if (this.stats.job === 'move' && state.has(SOURCE)) throw new ViolationError('success means complete', 'the source remains');
  }
}

function checkOneState(read: readonly Znode[], initial: State = new Map()): void {
  const found = read.map(({ origin, data }) => `${origin?.path}=${String(data)}`).sort();
  const copied = [...initial].filter(([path, { stat }]) => isWithin(path, SOURCE) && stat.kind !== 'ephemeral');
  const expected = copied.map(([path, { data }]) => `${path}=${String(data)}`).sort();
  if (found.join(' ') !== expected.join(' '))
    throw new ViolationError('a source is read as of one zxid', `${found.join(' ')} differs from ${expected.join(' ')}`);
}

/** Returns true for the errors that end a job with a message for the user. */
function isReported(error: unknown): boolean {
  return error instanceof Crash || error instanceof SubtreeError || (error as Error).name === 'HistoryError';
}
