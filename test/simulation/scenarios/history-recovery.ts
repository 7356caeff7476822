import { beginRecoveredCluster, readDataDir, type EnginePorts, type RescuedDataDir } from '@grove/engine';
import { ApplyLoop } from '@grove/engine/internal/log/apply-loop';
import type { Block } from '@grove/raft';
import type { CheckedRun } from './history-checks';
import type { HistoryReplica, HistoryWorld } from './history-replica';

/** Recovers a new cluster from the data directory of a stopped replica, in place, and continues the timeline from its state. */
export async function recoverFrom(survivor: HistoryReplica, run: CheckedRun & HistoryWorld): Promise<void> {
  const { timeline } = run;
  const options = run.options(survivor.id);
  const work = async <Result>(
    step: (ports: EnginePorts, done: (error: Error | null, result: Result | null) => void) => void,
  ): Promise<Result> => {
    const results: Result[] = [];
    survivor.replica.work((ports) => {
      step(ports, (error, result) => {
        if (error !== null || result === null) throw error ?? new Error('a step of the recovery has no result');
        results.push(result);
      });
    });
    await run.until('a step of the recovery has finished', () => results.length > 0);
    survivor.replica.crash('finished a step of the recovery', false);
    return results[0] as Result;
  };

  // A recovery also applies the uncommitted end of the log, which no replica has reported.
  const tail: Block[] = [];
  const { commitTo } = ApplyLoop.prototype;
  ApplyLoop.prototype.commitTo = function (index): void {
    this.observer = { beforeEntry: () => undefined, onBlockApplied: (block) => void tail.push(block) };
    commitTo.call(this, index);
  };
  const rescued = await work<RescuedDataDir>((ports, done) => readDataDir(options, ports, () => undefined, done)).finally(() => {
    ApplyLoop.prototype.commitTo = commitTo;
  });
  const { tree } = rescued;
  timeline.rewind(tree.appliedZxid, tail);

  survivor.replaceStores();
  let timeMs = 0;
  const zxid = await work<number>((ports, done) => {
    timeMs = ports.clock.wallMs();
    beginRecoveredCluster(options, ports, rescued, done);
  });
  const config = Buffer.from(tree.currentValue('/zookeeper/config')?.data ?? []).toString('latin1');
  timeline.recover({ zxid, timeMs, config, sequenceFloor: tree.sequenceFloor });
}
