import { once } from 'node:events';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { Hold, Leader } from '@grove/typescript/recipes';
import { bytes, send, type Handlers } from './messages';
import { handles } from './recipes';

type Operation = 'lead' | 'observeLeader' | 'contend' | 'counterAdd' | 'doubleBarrier' | `barrier${'Create' | 'Remove' | 'Wait'}`;

class Rejected extends Error {}

/** Resolves with the value that `run` passes to `enter`. `enter` returns on `release`, and rejects on `closing`. */
function stayInside(id: number, closing: AbortSignal, run: (enter: (result: object) => Promise<void>) => Promise<void>): Promise<object> {
  return new Promise((entered, failed) => {
    const enter = (result: object): Promise<void> =>
      new Promise((leave, fail) => {
        const release = (): Promise<void> => {
          leave();
          return finished;
        };
        handles.set(id, { release });
        closing.addEventListener('abort', () => fail(new Rejected()));
        entered(result);
      });
    const finished = run(enter).catch((error: unknown) => {
      if (!(error instanceof Rejected)) throw error;
    });
    finished.catch(failed);
  });
}

export const coordinationHandlers: Handlers<Operation> = {
  lead: ({ path, data, lingerMs = 0 }, { id, grove }) => {
    const stopping = new AbortController();
    const lead = async ({ token, signal }: Hold): Promise<void> => {
      send({ handle: id, event: 'leading', token });
      if (!signal.aborted) await once(signal, 'abort');
      if (!stopping.signal.aborted) send({ handle: id, event: 'lost' });
      await setTimeout(lingerMs);
      send({ handle: id, event: 'ended' });
    };
    const finished = grove.elect(path, lead, { data: bytes(data), signal: stopping.signal }).catch(() => undefined);
    const stop = (): Promise<void> => {
      stopping.abort();
      return finished;
    };
    handles.set(id, { stop });
    return Promise.resolve({});
  },
  observeLeader: async ({ path }, { id, grove, signal }) => {
    const observer = await grove.observeLeader(path, { signal });
    const report = (leader: Leader | null): void => send({ handle: id, event: 'leader', leader });
    report(observer.leader);
    observer.onChange(report);
    handles.set(id, { stop: () => observer.close() });
    return {};
  },
  contend: async ({ path, waiters }, { grove, signal }) => {
    let [acquired, overlaps, holders, lastToken] = [0, 0, 0, 0];
    const work = async ({ token }: Hold): Promise<void> => {
      if (++holders > 1 || token <= lastToken) overlaps += 1;
      lastToken = token;
      await setImmediate();
      holders -= 1;
      acquired += 1;
    };
    await Promise.all(Array.from({ length: waiters }, () => grove.lock(path, work, { signal })));
    return { acquired, overlaps };
  },
  counterAdd: async ({ path }, { grove, signal }) => {
    await grove.counter(path).add(1, { signal });
    return {};
  },
  barrierCreate: async ({ path }, { grove, signal }) => {
    await grove.barrier(path).create({ signal });
    return {};
  },
  barrierRemove: async ({ path }, { grove, signal }) => {
    await grove.barrier(path).remove({ signal });
    return {};
  },
  barrierWait: async ({ path }, { grove, signal }) => {
    await grove.barrier(path).wait({ signal });
    return {};
  },
  doubleBarrier: ({ path, count }, { id, grove, signal }) =>
    stayInside(id, grove.closing, (enter) => grove.doubleBarrier(path, count, () => enter({}), { signal })),
};
