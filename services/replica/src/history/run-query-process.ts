import { getHeapStatistics } from 'node:v8';
import { historyQueries, openChangeSource, type HistoryQueries, type QueryContext } from '@grove/history';
import { encodeMessage } from '@grove/wire';
import { STOP_SIGNALS } from '../process/stop-signals';
import { openBlockSource } from './block-source';
import { interruptible } from './interruptible-source';
import { lowerOwnPriority } from './query-priority';
import { HEARTBEAT_MS, type PartOf, type Query, type QueryCommand, type QueryEvent, type QuerySettings } from './query-protocol';
import { QueryServer } from './query-server';
import { TimeSlices } from './time-slices';

const slices = new TimeSlices();

const MEMORY_CHECK_MS = 50;

/** Runs this process as the query process of a replica. It only reads files, and exits as soon as its replica has. */
export function runQueryProcess(): void {
  // Ignore signals sent to the whole process group, because the replica finishes its calls during graceful shutdown.
  for (const signal of STOP_SIGNALS) process.on(signal, () => undefined);
  process.on('disconnect', () => process.exit(0));
  process.once('message', ({ settings }: Extract<QueryCommand, { type: 'configure' }>) => serve(settings));
}

function serve(settings: QuerySettings): void {
  lowerOwnPriority();
  const programBytes = memoryBytes();
  const server = new QueryServer({
    memoryMaxBytes: settings.memoryMaxBytes,
    execute: (query, context, signal) => execute(settings, query, context, signal),
    send,
    usedBytes: () => memoryBytes() - programBytes,
    collectGarbage: () => {
      // Buffers are freed in the background. The second collection waits for that.
      globalThis.gc?.();
      globalThis.gc?.();
    },
  });
  process.on('message', (command: Exclude<QueryCommand, { type: 'configure' }>) => server.onCommand(command));
  setInterval(() => server.checkMemory(), MEMORY_CHECK_MS).unref();
  setInterval(() => send({ type: 'beat' }), HEARTBEAT_MS).unref();
}

function memoryBytes(): number {
  const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}

function send(event: QueryEvent): void {
  process.send?.(event, () => undefined);
}

/** Opens the files for each query, so that it sees the current history and an idle process keeps no deleted file open. */
async function* execute(
  settings: QuerySettings,
  query: Query,
  context: QueryContext,
  signal: AbortSignal,
): AsyncGenerator<PartOf<Query['type']>> {
  const changes = await openChangeSource(settings.directory);
  try {
    const blocks = await openBlockSource(settings.dataDir);
    const share = slices.join();
    try {
      yield* partsOf(historyQueries(interruptible({ changes, blocks }, signal, share)), query, context);
    } finally {
      share.leave();
      await blocks.close();
    }
  } finally {
    await changes.close();
  }
}

async function* partsOf(queries: HistoryQueries, query: Query, context: QueryContext): AsyncGenerator<PartOf<Query['type']>> {
  switch (query.type) {
    case 'listChanges':
      for await (const response of queries.listChanges(query.request, context)) yield encodeMessage('ListChangesResponse', response);
      return;
    case 'crossingWrites':
      for await (const response of queries.crossingWrites(query.request, context)) yield encodeMessage('ListChangesResponse', response);
      return;
    case 'readAt':
      for await (const response of queries.readAt(query.request, context)) yield encodeMessage('ReadAtResponse', response);
      return;
    case 'diff':
    case 'diffForRestore':
      for await (const response of queries[query.type](query.request, context)) yield encodeMessage('DiffResponse', response);
      return;
    case 'missedEvents':
      yield* queries.missedEvents(query.request, context);
  }
}
