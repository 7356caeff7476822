import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { HoldLostError, type Recipes, type TakenItem } from '@grove/typescript/recipes';
import { bytes, send, type Handlers } from './messages';
import { handles } from './recipes';

/** Each function stops a client's worker, and resolves after it has returned. */
const workers = new Map<Recipes, () => Promise<void>>();

async function runJob({ text, attempt, signal }: TakenItem): Promise<void> {
  if (text.startsWith('fail')) throw new Error('poison');
  if (text.startsWith('hang') && attempt === 1) await setTimeout(60_000, undefined, { ref: false });
  if (text.startsWith('slow')) await setTimeout(1_000);
  if (text.startsWith('wait')) {
    if (!signal.aborted) await once(signal, 'abort');
    signal.throwIfAborted();
  }
}

export const queueHandlers: Handlers<'queuePut' | 'queueTake' | 'queueWork' | 'stopWork'> = {
  queuePut: async ({ path, data, ...options }, { grove, signal }) => {
    await grove.queue(path).put(bytes(data), { ...options, signal });
    return {};
  },
  queueTake: ({ path, ...options }, { id, grove, signal }) =>
    new Promise((taken, failed) => {
      const cancellation = new AbortController();
      const rejection = new Error('rejected by the test');
      let hasEnded = false;
      const handler = (item: TakenItem): Promise<void> =>
        new Promise((leave, fail) => {
          item.signal.addEventListener('abort', () => {
            if (!hasEnded && item.signal.reason instanceof HoldLostError) send({ handle: id, event: 'lost' });
            if (grove.closing.aborted) fail(rejection);
          });
          const end = (settle: () => void): Promise<void> => {
            hasEnded = true;
            settle();
            return finished;
          };
          handles.set(id, {
            release: ({ create }: { create?: string }) => {
              if (create !== undefined) item.onCompletion({ type: 'create', path: create, data: '' });
              return end(leave);
            },
            reject: () => end(() => fail(rejection)),
            handBack: () => {
              item.handBack();
              return end(leave);
            },
            cancelTake: () => {
              cancellation.abort(rejection);
              return end(() => fail(rejection));
            },
          });
          taken({ data: item.data, attempt: item.attempt });
        });
      const finished = grove
        .queue(path)
        .take(handler, { ...options, signal: AbortSignal.any([signal, cancellation.signal]) })
        .catch((error: unknown) => {
          if (error !== rejection) throw error;
        });
      finished.catch(failed);
    }),
  queueWork: ({ path, ...options }, { client: handle, grove }) => {
    const stopping = new AbortController();
    const handler = (item: TakenItem): Promise<void> => {
      send({ handle, event: 'job', data: item.data, attempt: item.attempt });
      return runJob(item);
    };
    const finished = grove
      .queue(path)
      .work(handler, { ...options, signal: stopping.signal, onError: () => send({ handle, event: 'workError' }) })
      .then(() => send({ handle, event: 'workEnded' }));
    workers.set(grove, () => {
      stopping.abort();
      return finished;
    });
    return Promise.resolve({});
  },
  stopWork: async (_, { grove }) => {
    await workers.get(grove)?.();
    return {};
  },
};
