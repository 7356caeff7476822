import type { Acl } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { commonAcl, grants, isTemporaryAcl, temporaryAcl, withCaller } from './acls';
import { batchesOf } from './batches';
import type { Cluster, Outcome, Part, Problem, Unit } from './cluster';
import { ErrorCode, Right } from './codes';
import { counterOf, isSequentialName } from './counters';
import { checkPart, createParts, overwriteParts, setAcl } from './operations';
import { absolutePath, byDepth } from './paths';
import { isProblem, type Existing, type Step } from './plan';
import { raiseCounter } from './raise-counter';
import type { Version, Znode } from './znode';

/** What became of a step. */
export interface Result extends Pick<Step, 'path' | 'action' | 'code' | 'reason'> {
  /** The state of the znode after the step, unless that had a problem. */
  readonly version?: Version;
  /** True if new sequential children may reuse earlier numbers. */
  readonly hasLowCounter?: boolean;
}

export interface WriterOptions {
  /**
   * True if clients may use the znodes during the work, as in a restore. A counter then gets its full value before the children are
   * created, which skips one number per child. Otherwise, it ends at exactly the value of the source.
   */
  readonly isLive: boolean;
  /** Receives the number of steps that each write has handled. It may throw to stop the work. */
  readonly onProgress?: (steps: number) => void;
}

/** A znode whose last writes must wait for its children. */
interface Unfinished {
  readonly result: Result & { readonly version: Version };
  /** The final ACL, if the znode does not have it yet. */
  readonly acl: readonly Acl[] | null;
  /** The value that the sequence counter must reach, and a value that it has reached. */
  readonly counter: number;
  reached: number;
  /** The cluster deletes an empty container whose counter is not 0, so such a counter is not raised. */
  isEmptyContainer: boolean;
  /** True if a child exceeded a limit that the user can raise before the next run. */
  awaitsChild: boolean;
}

interface Prepared extends Unit {
  readonly step: Step;
  readonly hasTemporaryAcl: boolean;
  /** The sequence counter that `parts` sets. */
  readonly reached: number;
}

const FINISHED_AT_A_TIME = 1_000;
/** No znode has this ACL version in practice, so a setAcl that requires it changes nothing. */
const UNUSED_AVERSION = 2 ** 31 - 2;
const LOCKED_OUT: Problem = {
  action: 'failed',
  code: ErrorCode.NOAUTH,
  reason: 'its data and ACL are unchanged, because the new ACL would lock an anonymous caller out; authenticate, and try again',
};

/**
 * Executes steps. An interrupted run leaves its writes and its temporary ACLs in place, and a plan for the same znodes completes it.
 * Removing those ACLs would deny the next run the permission to create the remaining children.
 */
export class Writer {
  private readonly unfinished = new Map<string, Unfinished>();
  /** Znodes that could not be created, so that their descendants are not attempted. */
  private readonly missing = new Set<string>();
  /** Parents of sequential znodes. */
  private readonly queues = new Set<string>();

  constructor(
    private readonly cluster: Cluster,
    private readonly options: WriterOptions,
  ) {}

  /** Writes steps in batches. Parents must precede their children. Returns the results of the steps that need no `finish`. */
  async write(steps: readonly Step[]): Promise<Result[]> {
    const { cluster } = this;
    const children = this.survey(steps);
    const results: (Result | null)[] = [];
    const add = (some: readonly (Result | null)[]): void => {
      for (const result of some) results.push(result);
      if (some.length > 0) this.options.onProgress?.(some.length);
    };
    for (const level of byDepth(steps)) {
      const isBatched = (step: Step): boolean =>
        step.action === 'create' ? !this.missing.has(parentOf(step.path)) : step.action === 'overwrite' && !step.setsAcl;
      const units = await cluster.map(level.filter(isBatched), (step) => this.prepare(step, children.get(step.path) ?? 0));
      const others = level.filter((step) => !isBatched(step));
      for await (const batch of cluster.writeAll(units)) add(await cluster.map(batch, ([unit, outcome]) => this.settle(unit, outcome)));
      add(await cluster.map(others, (step) => this.update(step)));
    }
    return results.filter((result) => result !== null);
  }

  /** Returns the operations that write all steps in one multi, and a function that takes its zxid. Returns null if an ACL must change. */
  combine(steps: readonly Step[]): { readonly parts: Part[]; readonly settle: (zxid: number) => Promise<Result[]> } | null {
    if (steps.some(({ setsAcl }) => setsAcl)) return null;
    const children = this.survey(steps);
    const units = steps.map((step): Prepared => {
      const { path, znode, existing } = step;
      if (existing !== null) {
        return plainUnit(step, step.setsData ? overwriteParts(znode, existing.stat) : [checkPart(path, existing.stat)]);
      }
      const count = children.get(path) ?? 0;
      const initial = isContainer(znode) && count === 0 ? 0 : Math.max(0, (znode.counter ?? 0) - count);
      return creation(step, znode.acl, initial);
    });
    const settle = async (zxid: number): Promise<Result[]> => {
      const results: (Result | null)[] = [];
      for (const unit of units) results.push(await this.settle(unit, zxid));
      return results.filter((result) => result !== null);
    };
    return { parts: units.flatMap(({ parts }) => parts), settle };
  }

  /** Raises the remaining sequence counters, and replaces the temporary ACLs. Call it after the last `write`. */
  async *finish(): AsyncGenerator<Result[]> {
    for (const batch of batchesOf(this.unfinished.values(), () => 1, FINISHED_AT_A_TIME)) {
      yield await this.cluster.map(batch, async ({ result, acl, counter, reached, isEmptyContainer, awaitsChild }): Promise<Result> => {
        const { path, version } = result;
        const isLow = reached < counter && !isEmptyContainer;
        const hasLowCounter = isLow && !(await raiseCounter(this.cluster, path, counter, this.queues.has(path)));
        if (acl === null) return { ...result, hasLowCounter };
        if (awaitsChild) return { path, action: 'failed', code: 0, reason: 'it gets its ACL after a later run has created its children' };
        const outcome = await this.cluster.write(setAcl(path, acl, version));
        if (typeof outcome !== 'number') return failure(path, outcome);
        return { ...result, version: { ...version, aversion: version.aversion + 1 }, hasLowCounter };
      });
    }
  }

  /** Notes the queues among the parents of `steps`, and returns the number of steps by parent. */
  private survey(steps: readonly Step[]): ReadonlyMap<string, number> {
    const children = new Map<string, number>();
    for (const { path } of steps) {
      const parent = parentOf(path);
      children.set(parent, (children.get(parent) ?? 0) + 1);
      if (isSequentialName(path)) this.queues.add(parent);
    }
    return children;
  }

  private async prepare(step: Step, knownChildren: number): Promise<Prepared> {
    const { path, znode, existing } = step;
    if (existing !== null) return plainUnit(step, overwriteParts(znode, existing.stat));
    const { counter = 0, children = 0 } = znode;
    const hasIssuedNoNumber = counter === knownChildren && !this.queues.has(path);
    const initial = isContainer(znode) ? 0 : this.options.isLive && !hasIssuedNoNumber ? counter : Math.max(0, counter - children);
    const acl = await this.workingAcl(znode, children > 0 ? Right.create : 0);
    return creation(step, acl ?? znode.acl, initial);
  }

  /** Returns the final ACL if it grants the `needed` permissions, and otherwise a temporary ACL, or null if there can be none. */
  private async workingAcl({ path, acl }: Znode, needed: number): Promise<readonly Acl[] | null | undefined> {
    const { cluster } = this;
    if (acl === undefined || grants(acl, [], needed) || grants(acl, await cluster.caller(), needed)) return acl;
    // Without the access policy's admin permission, the temporary ACL could not be replaced. A missing child has its parent's rules.
    const probe = await cluster.write({ type: 'setAcl', path: absolutePath(path, '/passing-child'), acl, aversion: UNUSED_AVERSION });
    return typeof probe !== 'number' && probe.code === ErrorCode.NOAUTH ? null : temporaryAcl(acl, await cluster.caller());
  }

  private async settle({ step, parts, hasTemporaryAcl, reached }: Prepared, outcome: Outcome): Promise<Result | null> {
    const { path, existing, setsData } = step;
    if (typeof outcome !== 'number') return this.fail(step, outcome);
    if (existing !== null) return this.keep(step, existing, setsData ? overwritten(existing.stat, outcome) : existing.stat, false);
    const parent = this.unfinished.get(parentOf(path));
    if (parent !== undefined) Object.assign(parent, { reached: parent.reached + 1, isEmptyContainer: false });
    const version = { czxid: outcome, mzxid: outcome, version: parts[1]?.type === 'setData' ? 1 : 0, aversion: 0 };
    return this.conclude(step, version, hasTemporaryAcl, reached, isContainer(step.znode));
  }

  /** Handles a step that is not part of a batch. */
  private async update(step: Step): Promise<Result | null> {
    const { cluster } = this;
    const { path, znode, existing, setsData, setsAcl: changesAcl } = step;
    if (isProblem(step)) return this.fail(step, step);
    if (existing === null) return this.fail(step, { action: 'failed', code: ErrorCode.NONODE, reason: 'its parent was not created' });
    const isTemporary = isTemporaryAcl(existing.acl);
    let version: Version = existing.stat;
    const replaceAcl = async (acl: readonly Acl[]): Promise<Outcome> => {
      const outcome = await cluster.write(setAcl(path, acl, version));
      version = { ...version, aversion: version.aversion + 1 };
      return outcome;
    };
    let outcome: number | Problem = 0;
    if (setsData && changesAcl && !isTemporary) {
      const [common, caller] = [commonAcl(existing.acl, znode.acl ?? []), await cluster.caller()];
      const needed = Right.read | Right.write | Right.admin;
      const working = (grants(common, caller, needed) ? null : withCaller(common, caller, [Right.all])) ?? common;
      outcome = working === common && !grants(common, caller, Right.write) ? LOCKED_OUT : await replaceAcl(working);
    }
    if (setsData && typeof outcome === 'number') {
      outcome = await cluster.write({ type: 'multi', parts: overwriteParts(znode, version) });
      if (typeof outcome === 'number') version = overwritten(version, outcome);
    }
    // The existing ACL may deny the creation of children too, so it is replaced now if the new one permits that.
    const needed = (znode.children ?? 0) > 0 ? Right.create : 0;
    const acl = changesAcl && !isTemporary && typeof outcome === 'number' ? ((await this.workingAcl(znode, needed)) ?? null) : null;
    if (acl !== null) outcome = await replaceAcl(acl);
    return typeof outcome === 'number' ? this.keep(step, existing, version, changesAcl && acl !== znode.acl) : this.fail(step, outcome);
  }

  /** Concludes a step for a znode that existed. */
  private async keep(step: Step, { stat }: Existing, version: Version, lacksAcl: boolean): Promise<Result | null> {
    const { counter = 0 } = step.znode;
    const isEmptyContainer = stat.kind === 'container' && stat.numChildren === 0;
    const isUrgent = this.options.isLive && counterOf(stat) < counter && !isEmptyContainer;
    const isRaised = isUrgent && (await raiseCounter(this.cluster, step.path, counter, this.queues.has(step.path)));
    return this.conclude(step, version, lacksAcl, isRaised ? counter : counterOf(stat), isEmptyContainer);
  }

  private conclude(step: Step, version: Version, lacksAcl: boolean, reached: number, isEmptyContainer: boolean): Result | null {
    const { path, action, reason, znode } = step;
    const { counter = 0 } = znode;
    const result = { path, action, code: 0, reason, version };
    if (!lacksAcl && reached >= counter) return result;
    this.unfinished.set(path, {
      result,
      acl: lacksAcl ? (znode.acl ?? null) : null,
      counter,
      reached,
      isEmptyContainer,
      awaitsChild: false,
    });
    return null;
  }

  private fail({ path, existing }: Step, problem: Problem): Result {
    if (existing === null && problem.code !== ErrorCode.NODEEXISTS) this.missing.add(path);
    const parent = this.unfinished.get(parentOf(path));
    const isOverLimit = problem.code === ErrorCode.QUOTAEXCEEDED || problem.code === ErrorCode.DATATOOLARGE;
    if (parent !== undefined && isOverLimit) parent.awaitsChild = true;
    return failure(path, problem);
  }
}

export function failure(path: string, { action, code, reason }: Problem): Result {
  return { path, action, code, reason };
}

function creation(step: Step, acl: readonly Acl[] | undefined, counter: number): Prepared {
  return { step, parts: createParts(step.znode, acl, counter), hasTemporaryAcl: acl !== step.znode.acl, reached: counter };
}

function plainUnit(step: Step, parts: readonly Part[]): Prepared {
  return { step, parts, hasTemporaryAcl: false, reached: 0 };
}

function overwritten({ czxid, version, aversion }: Version, zxid: number): Version {
  return { czxid, mzxid: zxid, version: (version + 1) | 0, aversion };
}

function isContainer({ lifetime }: Znode): boolean {
  return lifetime?.kind === 'container';
}
