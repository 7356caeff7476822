import type { JSX } from 'preact';
import type { Activity } from './activity';
import { LineChart } from './line-chart';
import { latencyText, rateText } from './rate-format';

const MINUTE_MS = 60_000;

/** Charts of recent throughput and write latency. */
export function Charts({ activity, nowMs }: { readonly activity: readonly Activity[]; readonly nowMs: number }): JSX.Element {
  const line = (name: string, value: (each: Activity) => number | null) => ({
    name,
    points: activity.map((each) => ({ atMs: each.atMs, value: value(each) })),
  });
  // Round the time span up to whole minutes.
  const spanMs = MINUTE_MS * Math.max(1, Math.ceil((nowMs - (activity[0]?.atMs ?? nowMs)) / MINUTE_MS));
  const chart = { nowMs, spanMs };
  return (
    <section class="charts" aria-label="Recent load">
      <LineChart {...chart} title="Reads" text={rateText} none="collecting…" lines={[line('reads', (each) => each.readsPerSecond)]} />
      <LineChart {...chart} title="Writes" text={rateText} none="collecting…" lines={[line('writes', (each) => each.writesPerSecond)]} />
      <LineChart
        {...chart}
        title="Write latency"
        text={latencyText}
        none="no writes"
        lines={[line('p50', (each) => each.medianWriteMs), line('p99', (each) => each.slowWriteMs)]}
      />
    </section>
  );
}
