import type { HistorySource } from '@grove/history';

/**
 * Wraps a source so that its reads throw once `signal` is aborted. A query may scan for a long time without producing a response, so
 * ending its iteration would not be enough to cancel it.
 */
export function interruptible({ changes, blocks }: HistorySource, signal: AbortSignal, share: { pause(): Promise<void> }): HistorySource {
  const checkpoint = async (): Promise<void> => {
    await share.pause();
    signal.throwIfAborted();
  };
  async function* checked<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item> {
    for await (const item of items) {
      await checkpoint();
      yield item;
    }
  }
  return {
    changes: {
      ranges: changes.ranges,
      baseAt: (zxid) => {
        const base = changes.baseAt(zxid);
        return { zxid: base.zxid, chunks: () => checked(base.chunks()) };
      },
      batches: (after, upTo, order) => checked(changes.batches(after, upTo, order)),
      zxidAt: (timeMs) => changes.zxidAt(timeMs),
      timeAt: (zxid) => changes.timeAt(zxid),
      blockOf: (zxid) => changes.blockOf(zxid),
      close: () => changes.close(),
    },
    blocks: {
      block: async (reference) => {
        await checkpoint();
        return blocks.block(reference);
      },
      close: () => blocks.close(),
    },
  };
}
