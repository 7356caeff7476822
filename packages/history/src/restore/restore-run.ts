import { ErrorCode, Right } from '@grove/wire';
import type { CreateOperation, RestoreStep } from '@grove/wire';
import type { CallerAccess } from './caller-access';
import type { RestoreOperation } from './restore-deps';
import { counterOf, parentOf } from './restore-plan';
import type { PlannedStep, ReadableZnode } from './restore-plan';
import { concurrently } from './restore-writer';
import type { Problem, RestoreWriter } from './restore-writer';

type Planned<Type> = Extract<PlannedStep, { readonly type: Type }>;

/** A znode with writes that must follow those of its children. */
interface Unfinished {
  readonly step: RestoreStep;
  readonly operations: readonly RestoreOperation[];
}

const FINISHED_AT_A_TIME = 1_000;

/** Recreates and overwrites the znodes of one restore. */
export class RestoreRun {
  /** Znodes that could not be created, so that their descendants are not attempted. */
  private readonly missing = new Set<string>();
  private readonly unfinished: Unfinished[] = [];

  constructor(
    private readonly writer: RestoreWriter,
    private readonly access: CallerAccess,
  ) {}

  get hasUnfinished(): boolean {
    return this.unfinished.length > 0;
  }

  /** Restores znodes of the same depth, whose parents have been handled. Returns the steps that are complete. */
  async restoreLevel(level: readonly PlannedStep[]): Promise<RestoreStep[]> {
    const orphans: RestoreStep[] = [];
    const creates: Planned<'create'>[] = [];
    for (const planned of level.filter((each) => each.type === 'create')) {
      if (!this.missing.has(parentOf(planned.path))) creates.push(planned);
      else {
        this.missing.add(planned.path);
        orphans.push({ path: planned.path, action: 'failed', reason: 'its parent was not restored' });
      }
    }
    const updates = level.filter((planned) => planned.type === 'update');
    const steps = [...orphans, ...(await this.create(creates)), ...(await concurrently(updates, (planned) => this.update(planned)))];
    return steps.filter((step) => step !== null);
  }

  /** Executes some of the writes that had to wait for children. */
  finishSome(): Promise<RestoreStep[]> {
    return concurrently(this.unfinished.splice(-FINISHED_AT_A_TIME), ({ step, operations }) => this.complete(step, operations));
  }

  private async create(creates: readonly Planned<'create'>[]): Promise<(RestoreStep | null)[]> {
    const operations = creates.map(({ before }) => this.creationOf(before));
    const problems = await this.writer.writeAll(operations);
    const steps: (RestoreStep | null)[] = [];
    const advances: { readonly step: RestoreStep; readonly operation: RestoreOperation; readonly isLast: boolean }[] = [];
    for (const [index, { path, before }] of creates.entries()) {
      const problem = problems[index] ?? null;
      if (problem !== null) {
        if (problem.code !== ErrorCode.NODEEXISTS) this.missing.add(path);
        steps.push(stepOf(path, problem));
        continue;
      }
      const step: RestoreStep = { path, action: 'create', reason: '' };
      const counter = counterOf(before.stat);
      const { numChildren, kind } = before.stat;
      // Each restored child advances the counter by one. An empty container with a nonzero counter could be deleted by the cluster.
      const isAdvancedNow = counter > numChildren && (kind !== 'container' || numChildren === 0);
      const later: RestoreOperation[] = numChildren > 0 ? [{ type: 'advanceSequence', path, next: counter }] : [];
      if (operations[index]?.acl !== before.acl) later.push({ type: 'setAcl', path, acl: before.acl, aversion: 0 });
      const isLast = later.length === 0;
      if (isAdvancedNow) advances.push({ step, operation: { type: 'advanceSequence', path, next: counter - numChildren }, isLast });
      if (!isLast) this.unfinished.push({ step, operations: later });
      else if (!isAdvancedNow) steps.push(step);
    }
    const advanced = await concurrently(advances, async ({ step, operation, isLast }) => {
      const result = await this.complete(step, [operation]);
      return isLast ? result : null;
    });
    return [...steps, ...advanced];
  }

  private creationOf({ path, data, noData, acl, stat }: ReadableZnode): CreateOperation {
    const needsTemporaryAcl = counterOf(stat) > 0 && !this.access.suffices(acl, Right.create | Right.admin);
    return {
      type: 'create',
      path,
      data,
      noData,
      sequential: false,
      kind: stat.kind === 'container' || stat.kind === 'ttl' ? stat.kind : 'persistent',
      ...(stat.kind === 'ttl' && { ttlMs: stat.ttlMs }),
      acl: (needsTemporaryAcl ? this.access.temporaryAcl(acl) : null) ?? acl,
    };
  }

  private async update({ path, action, reason, before, after, setsData, setsAcl }: Planned<'update'>): Promise<RestoreStep | null> {
    const setAcl: RestoreOperation = { type: 'setAcl', path, acl: before.acl, aversion: after.stat.aversion };
    // An ACL that may exclude the caller is set last. Any other ACL is set first, because the current one may exclude the caller.
    const setsAclFirst = setsAcl && this.access.suffices(before.acl, Right.all);
    const operations: RestoreOperation[] = setsAclFirst ? [setAcl] : [];
    if (setsData) {
      operations.push(
        before.noData
          ? { type: 'setData', path, data: before.data, noData: true, version: after.stat.version }
          : { type: 'put', path, data: before.data, expectedMzxid: after.stat.mzxid },
      );
    }
    const next = counterOf(before.stat);
    if (counterOf(after.stat) < next) operations.push({ type: 'advanceSequence', path, next });
    const step = await this.complete({ path, action, reason }, operations);
    if (!setsAcl || setsAclFirst || step.action !== action) return step;
    this.unfinished.push({ step, operations: [setAcl] });
    return null;
  }

  /**
   * Executes a znode's writes in order, and returns `step` or the first problem. A conflict ends the sequence. A failure does not, so that
   * a temporary ACL is replaced even if the access policy forbids advancing the counter.
   */
  private async complete(step: RestoreStep, operations: readonly RestoreOperation[]): Promise<RestoreStep> {
    let first: Problem | null = null;
    for (const operation of operations) {
      const problem = await this.writer.write(operation);
      first ??= problem;
      if (problem?.action === 'conflict') break;
    }
    return first === null ? step : stepOf(step.path, first);
  }
}

export function stepOf(path: string, { action, reason }: Problem): RestoreStep {
  return { path, action, reason };
}
