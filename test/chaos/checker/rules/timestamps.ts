import { type History, type Outcome } from '../history';
import type { Report } from '../report';

/**
 * Returns how many times timestamps are allowed to go backwards. From feature level 4, cluster time follows the clocks of a majority of the
 * replicas. It can therefore go backwards after those clocks jump, and again after they are corrected. The leader may learn of the
 * clocks one at a time, so each clock can cause one step. A clock jump on only a minority of
 * the replicas must not have this effect.
 */
function allowedSteps({ lines }: History): number {
  const replicas = lines.find((line) => line.type === 'run')?.replicas ?? 1;
  const jumps = lines.map((line) => (line.type === 'note' ? (line.text.match(/\d+ by -?\d+ min/g)?.length ?? 0) : 0));
  return jumps.filter((clocks) => 2 * clocks > replicas).reduce((sum, clocks) => sum + clocks, 0);
}

/**
 * Rule "stamps": each zxid has one timestamp, and timestamps do not decrease in zxid order unless the clocks of a majority of the replicas
 * jumped.
 */
export function checkTimestamps(history: History, report: Report): void {
  const times = new Map<number, number>();
  const note = (zxid: number, timeMs: number): void => {
    if (zxid === 0) return;
    const before = times.get(zxid);
    if (before !== undefined && before !== timeMs) report('stamps', `zxid ${zxid} has two timestamps, ${before} and ${timeMs}`);
    times.set(zxid, timeMs);
  };
  const noteAll = (outcome: Outcome): void => {
    const { stat } = outcome;
    if (stat !== undefined && stat !== null) {
      note(stat.czxid, stat.ctimeMs);
      note(stat.mzxid, stat.mtimeMs);
    }
    for (const { result } of outcome.results ?? []) if (result !== null) noteAll(result);
    for (const { stat: ofChild } of outcome.entries ?? []) if (ofChild !== null) noteAll({ stat: ofChild });
  };
  for (const { answer } of history.calls) if (answer?.code === 0) noteAll(answer.outcome);
  let last = { zxid: 0, timeMs: 0 };
  let stepsLeft = allowedSteps(history);
  for (const [zxid, timeMs] of [...times].sort(([a], [b]) => a - b)) {
    if (timeMs < last.timeMs && --stepsLeft < 0)
      report('stamps', `zxid ${zxid} has timestamp ${timeMs}, but the earlier zxid ${last.zxid} has ${last.timeMs}`);
    last = { zxid, timeMs };
  }
}
