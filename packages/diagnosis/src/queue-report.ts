import type { ResponseOf } from '@grove/wire';

export type QueueDescription = ResponseOf<'DescribeQueue'>;
export type QueueItem = QueueDescription['activeItems'][number];

/** After this time, an active item without a processing deadline is pointed out. */
const LONG_RUNNING_MS = 60_000;

/** Returns sentences that explain why a queue's items are waiting, and what to do about it. */
export function explainQueue({ ready, delayed, active, dead, waiting, activeItems, nowMs }: QueueDescription): string[] {
  const isOverdue = activeItems.some(({ untilMs }) => untilMs !== 0 && untilMs < nowMs);
  const mayHang = activeItems.some(({ sinceMs, untilMs }) => untilMs === 0 && nowMs - sinceMs > LONG_RUNNING_MS);
  return [
    ready + delayed + active === 0 && 'The queue has no items to process.',
    ready > 0 && waiting + active === 0 && 'Items are ready, but no worker is taking them. Start a worker, or check its log.',
    ready > 0 && waiting === 0 && active > 0 && 'Items are ready, but all workers are busy.',
    isOverdue && 'An active item is past its processing deadline. Its attempt fails as soon as another worker waits for an item.',
    mayHang && 'An item has been active for over a minute, without a processing deadline. If its handler hangs, restart the worker.',
    delayed > 0 && 'Delayed items become ready after their delay, or after the backoff of a failed attempt.',
    dead > 0 && 'Dead letters have used up their attempts. They stay until you retry or delete them with `grove queue dead`.',
  ].filter((sentence) => sentence !== false);
}

/** A list of items as a table. The cells are text that other clients have chosen, so the caller must escape them. */
export interface ItemList {
  readonly title: string;
  readonly columns: readonly (readonly [heading: string, cell: (item: QueueItem) => string])[];
  readonly items: readonly QueueItem[];
}

/** Lays out a queue's lists. `time` formats a moment, and `data` the beginning of an item's data. The error is last, because it can be long. */
export function itemLists(queue: QueueDescription, time: (ms: number) => string, data: (item: QueueItem) => string) {
  const list = (title: string, items: readonly QueueItem[], total: number, ...own: ItemList['columns']): ItemList => ({
    title: total > items.length ? `${title} (${items.length} of ${total})` : title,
    columns: [['Item', (it) => it.item], ...own, ['Attempts', (it) => String(it.attempts)], ['Data', data], ['Error', (it) => it.error]],
    items,
  });
  const at = (heading: string, field: 'sinceMs' | 'untilMs') => [heading, (it: QueueItem) => (it[field] ? time(it[field]) : '')] as const;
  const [since, deadline] = [at('Since', 'sinceMs'), at('Deadline', 'untilMs')];
  const worker: ItemList['columns'][number] = ['Worker', (it) => `${it.worker} (session ${it.sessionId})`];
  return {
    active: list('Active items, longest-running first', queue.activeItems, queue.active, worker, since, deadline),
    failed: list('Failed items, next retry first', queue.failedItems, 0, since, at('Retry', 'untilMs')),
    dead: list('Dead letters, newest first', queue.deadLetters, queue.dead, since),
  };
}
