import type { Stat } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { grants } from './acls';
import { SubtreeError, bytesOf, type Cluster, type Outcome, type Part } from './cluster';
import { ErrorCode, Right } from './codes';
import { checkPart, deletePart } from './operations';
import { byDepth } from './paths';
import { requireNoProblem, type Step } from './plan';
import { walk } from './read';
import { Writer, type Result } from './writer';
import type { Version } from './znode';

/** How far a transfer has come, which determines the state that a failure leaves. `numbering` follows the atomic write of `committing`. */
export type Stage = 'reading' | 'committing' | 'numbering' | 'copying' | 'deleting';

export interface TransferOptions {
  /** The root of the subtree to delete afterwards, for a move. */
  readonly moved: string | null;
  /** Operations that precede the steps if all fit in one multi. If `committedZxid` stays null, they are left to the caller. */
  readonly atomicPrefix?: readonly Part[];
  /** Called at each new stage and after each write. It may throw to stop the transfer. */
  readonly onProgress?: (transfer: Transfer) => void;
}

export interface TransferReport {
  readonly isAtomic: boolean;
  /** The znodes whose new sequential children may reuse earlier numbers. */
  readonly lowCounters: readonly string[];
  /** The znodes that remain in the source of a move because they changed, without their ancestors. */
  readonly kept: readonly string[];
  /** The roots of the copied subtrees whose originals another client deleted. They are kept, because that may have been another move. */
  readonly stale: readonly string[];
}

interface Original {
  readonly path: string;
  readonly stat: Stat;
  readonly copyPath: string;
  copy?: Version | undefined;
}

/** Copies, moves or imports a subtree: in one multi if it fits, and otherwise in batches. The first problem ends it with an error. */
export class Transfer {
  stage: Stage = 'reading';
  written = 0;
  deleted = 0;
  /** The zxid of the one multi that wrote all steps. */
  committedZxid: number | null = null;
  /** The znodes that a move deletes, by the path of their copies. */
  readonly originals = new Map<string, Original>();
  private readonly lowCounters: string[] = [];

  constructor(
    private readonly cluster: Cluster,
    private readonly options: TransferOptions,
  ) {}

  /** Returns true if `run` would write these steps in one multi. */
  isAtomic(steps: readonly Step[]): boolean {
    return this.combine(this.newWriter(), steps) !== null;
  }

  async run(batches: AsyncIterable<readonly Step[]> | Iterable<readonly Step[]>): Promise<TransferReport> {
    const { moved } = this.options;
    let writer = this.newWriter();
    // Steps are held back for as long as all of them might fit in one multi.
    let held: Step[] = [];
    let bytes = 0;
    const flush = async (): Promise<void> => {
      if (this.stage !== 'copying' && moved !== null) await checkDeletable(this.cluster, moved);
      this.enter('copying');
      this.record(await writer.write(held));
      held = [];
    };
    for await (const steps of batches) {
      requireNoProblem(steps);
      for (const step of steps) {
        const { path, origin, data } = step.znode;
        if (moved !== null && origin !== undefined) this.originals.set(path, { ...origin, copyPath: path });
        held.push(step);
        bytes += data?.length ?? 0;
      }
      if (this.stage === 'copying' || !this.cluster.accepts(held.length, bytes)) await flush();
    }
    const isAtomic = this.stage === 'reading' && (await this.commit(writer, held));
    if (!isAtomic) {
      if (this.stage !== 'copying') writer = this.newWriter();
      await flush();
    }
    for await (const results of writer.finish()) this.record(results);
    const leftovers = moved === null || isAtomic ? { kept: [], stale: [] } : await this.deleteOriginals(moved);
    return { isAtomic, lowCounters: this.lowCounters.sort(), ...leftovers };
  }

  private newWriter(): Writer {
    const onProgress = (steps: number): void => {
      this.written += steps;
      this.enter(this.stage);
    };
    return new Writer(this.cluster, { isLive: false, onProgress });
  }

  private combine(writer: Writer, steps: readonly Step[]): ReturnType<Writer['combine']> {
    const { cluster } = this;
    const combined = cluster.accepts(steps.length, 0) ? writer.combine(steps) : null;
    if (combined === null) return null;
    // The deletes come first, so that a move within a quota needs no spare capacity.
    const origins = this.options.moved === null ? [] : steps.flatMap(({ znode }) => znode.origin ?? []).reverse();
    const parts = [...(this.options.atomicPrefix ?? []), ...origins.map(({ path, stat }) => deletePart(path, stat)), ...combined.parts];
    return cluster.accepts(parts.length, bytesOf(parts)) ? { ...combined, parts } : null;
  }

  /** Returns false if the steps must be written in batches. */
  private async commit(writer: Writer, steps: readonly Step[]): Promise<boolean> {
    const combined = this.combine(writer, steps);
    if (combined === null) return false;
    this.enter('committing');
    const outcome = await this.cluster.write({ type: 'multi', parts: combined.parts });
    if (typeof outcome === 'number') {
      this.committedZxid = outcome;
      this.written = steps.length;
      this.stage = 'numbering';
      this.record(await combined.settle(outcome));
      return true;
    }
    this.stage = 'reading';
    // A multi cannot give a parent a temporary ACL.
    const { code, part } = outcome;
    const parent = code === ErrorCode.NOAUTH && part.type === 'create' ? steps.find(({ path }) => path === parentOf(part.path)) : undefined;
    if (parent?.action === 'create' && parent.znode.acl !== undefined && !grants(parent.znode.acl, [], Right.create)) return false;
    throw errorOf(outcome);
  }

  private record(results: readonly Result[]): void {
    requireNoProblem(results);
    for (const { path, version, hasLowCounter } of results) {
      const original = this.originals.get(path);
      if (original !== undefined) original.copy = version;
      if (hasLowCounter === true) this.lowCounters.push(path);
    }
  }

  /** Deletes each original in the same multi that checks its copy, children first. Znodes that have changed remain, with their ancestors. */
  private async deleteOriginals(root: string): Promise<Pick<TransferReport, 'kept' | 'stale'>> {
    const { cluster } = this;
    this.enter('deleting');
    const remaining = new Map([...this.originals.values()].map((original) => [original.path, original]));
    for (const level of byDepth([...remaining.values()]).reverse()) {
      const units = level.flatMap(({ path, stat, copyPath, copy }): { path: string; parts: Part[] }[] =>
        copy === undefined ? [] : [{ path, parts: [checkPart(copyPath, copy), deletePart(path, stat)] }],
      );
      for await (const batch of cluster.writeAll(units)) {
        for (const [{ path }, outcome] of batch) {
          if (typeof outcome !== 'number' && outcome.action === 'failed') throw errorOf(outcome);
          if (typeof outcome === 'number' && remaining.delete(path)) this.deleted += 1;
        }
        this.enter('deleting');
      }
    }
    const kept = new Set<string>();
    for await (const znodes of walk(cluster, root, false)) {
      for (const { path } of znodes) {
        kept.add(path).delete(parentOf(path));
        remaining.delete(path);
      }
    }
    // The cluster itself may delete a container or a TTL znode after the move has deleted its children.
    const gone = [...remaining.values()].filter(({ stat }) => stat.kind === 'persistent' || stat.numChildren === 0);
    const stale = new Set(gone.map(({ copyPath }) => copyPath));
    return { kept: [...kept].sort(), stale: [...stale].filter((path) => !stale.has(parentOf(path))).sort() };
  }

  private enter(stage: Stage): void {
    this.stage = stage;
    this.options.onProgress?.(this);
  }
}

/**
 * Throws NOAUTH if the root of a subtree cannot be deleted. The server also denies that delete if the access policy hides or protects a
 * descendant, which no listing shows. A multi that deletes one znode twice always fails, so it changes nothing.
 */
export async function checkDeletable(cluster: Cluster, path: string): Promise<void> {
  const part: Part = { type: 'delete', path, version: null };
  const outcome = await cluster.write({ type: 'multi', parts: [part, part] });
  if (typeof outcome !== 'number' && outcome.action === 'failed') throw errorOf(outcome);
}

function errorOf({ code, reason, part }: Exclude<Outcome, number>): SubtreeError {
  return new SubtreeError(code, 'path' in part ? part.path : '', reason);
}
