import type { EngineApi, EngineOptions } from '@grove/engine';
import type { Logger } from '../telemetry';
import type { StatefulSet } from '../configuration/stateful-set';
import { claimBootstrap, recordCluster, recordName } from './bootstrap-record';

/** A member repeats its check of the record, which may have been deleted. */
const RECHECK_MS = 60_000;
/** Consecutive checks with one problem before it is logged. By then, a restarted API server is back, or a running cluster has replied. */
const CHECKS_BEFORE_WARNING = 3;

/** Lets the first pod bootstrap the cluster if the bootstrap record allows it, and keeps that record. */
export class Initializer {
  private recordedMs = -Infinity;
  private problem: string | null = null;
  private repeats = 0;

  constructor(
    private readonly statefulSet: StatefulSet,
    private readonly logger: Logger,
    private readonly nowMs: () => number,
  ) {}

  /** `readMembers` returns the pods that the StatefulSet wants now, or null if they are unknown. */
  async check(engine: EngineApi, readMembers: () => Promise<EngineOptions['initialMembers'] | null>): Promise<void> {
    const problem = await (engine.lineage === null ? this.bootstrap(engine, readMembers) : this.record());
    this.repeats = problem === this.problem ? this.repeats + 1 : 1;
    this.problem = problem;
    if (problem !== null && this.repeats === CHECKS_BEFORE_WARNING) this.logger.log('warn', problem);
  }

  private async bootstrap(engine: EngineApi, readMembers: () => Promise<EngineOptions['initialMembers'] | null>): Promise<string | null> {
    const { statefulSet } = this;
    const members = statefulSet.forms && !engine.hasFoundCluster ? await readMembers() : null;
    if (members === null) return null;
    const result = await claimBootstrap(statefulSet, engine.incarnation);
    if (result.type === 'recorded') return engine.initialize(members);
    if (result.type === 'failure') return `${result.problem}. The cluster cannot bootstrap until this is fixed`;
    return `this pod has no data, but the ConfigMap ${recordName(statefulSet)} records that the cluster was initialized, so no empty cluster is started. If no pod has the data, restore a backup with recover.sh; see docs/operations/kubernetes.md#initialization`;
  }

  private async record(): Promise<string | null> {
    if (this.nowMs() - this.recordedMs < RECHECK_MS) return null;
    const result = await recordCluster(this.statefulSet);
    if (result.type === 'failure') return `cannot verify the bootstrap record: ${result.problem}`;
    this.recordedMs = this.nowMs();
    return null;
  }
}
