import type { Timeline } from '../format/timeline';
import { HeadWriter } from './head-writer';

test.each([0, 3, 100])('the head is never older than 30 s, if the cluster becomes idle after %d intervals', async (busyIntervals) => {
  let nowMs = 0;
  const timeline = { writeHead: () => Promise.resolve() } as unknown as Timeline;
  const heads = new HeadWriter(timeline, 1, { nowMs: () => nowMs, pause: () => Promise.resolve() });
  let ageMsMax = 0;
  for (let interval = 0; interval < 300; interval += 1, nowMs += 2_000) {
    ageMsMax = Math.max(ageMsMax, nowMs - (heads.written?.completeMs ?? 0));
    const index = Math.min(interval, busyIntervals);
    await heads.writeIfDue({ cluster: '', index, completeMs: nowMs, snapshot: '', recipients: [], sequenceFloor: 0 });
  }
  expect(ageMsMax).toBe(30_000);
});
