import { pause } from '../../../cluster/until';
import { upTo } from '../scenario';
import type { Group, Scene } from './stage';
import { awaitChange, changesOf } from './tenant';

const LARGE = 'x'.repeat(1_000_000);
const SMALL_EVENTS = 250;
const SMALL_BYTES = 8_000;
/** The time after which a transfer has filled the buffers ahead of the slow link. */
const FILL_MS = 1_000;

/** A transfer that needs much longer than a client waits for a silent replica. */
interface Transfer {
  readonly direction: 'toClient' | 'toServer';
  readonly bytes: number;
  /** Runs while the link is fast. Returns a function that makes the transfer, and calls `queued` once all its data is on its way. */
  prepare(scene: Scene, limitMs: number): Promise<(queued: () => void) => Promise<void>>;
}

function largeEvent(op: 'watch' | 'cache'): Transfer {
  return {
    direction: 'toClient',
    bytes: LARGE.length,
    prepare: async ({ tenant: { client }, sharedPath: path, admin, together }, limitMs) => {
      const handle = await client.open(op, { path });
      return async (queued) => {
        await together(() => admin.setData(path, LARGE));
        queued();
        await awaitChange(handle, LARGE, limitMs);
      };
    },
  };
}

const transfers: Readonly<Record<string, Transfer>> = {
  'a watch receives a 1 MB event': largeEvent('watch'),
  'a cache receives a 1 MB event': largeEvent('cache'),
  'a watch resumes with a 1 MB event': {
    direction: 'toClient',
    bytes: LARGE.length,
    prepare: async ({ tenant: { client }, sharedPath: path, admin, together }, limitMs) => {
      const { cursor } = await client.call('getSubtree', { path });
      await together(() => admin.setData(path, LARGE));
      return async (queued) => {
        const handle = client.open('watch', { path, cursor });
        queued();
        await awaitChange(await handle, LARGE, limitMs);
      };
    },
  },
  'a watch receives 2 MB of small events': {
    direction: 'toClient',
    bytes: SMALL_EVENTS * SMALL_BYTES,
    prepare: async ({ tenant: { client }, sharedPath: path, admin, together }, limitMs) => {
      const watch = await client.open('watch', { path });
      const values = upTo(SMALL_EVENTS).map((index) => String(index).padEnd(SMALL_BYTES));
      return async (queued) => {
        await together(() => Promise.all(values.map((value) => admin.setData(path, value))));
        queued();
        await awaitChange(watch, values.at(-1) ?? '', limitMs);
        expect(changesOf(watch).map(Number)).toEqual(upTo(SMALL_EVENTS));
      };
    },
  },
  'a read returns 1 MB': {
    direction: 'toClient',
    bytes: LARGE.length,
    prepare: async ({ tenant: { client }, sharedPath: path, admin, together }) => {
      await together(() => admin.setData(path, LARGE));
      await client.call('sync', { path });
      return async (queued) => {
        const read = client.call('getData', { path });
        queued();
        expect((await read).data.length).toBe(LARGE.length);
      };
    },
  },
  'a write sends 1 MB': {
    direction: 'toServer',
    bytes: LARGE.length,
    prepare: ({ tenant: { client, path } }) =>
      Promise.resolve(async (queued) => {
        const write = client.call('setData', { path, data: LARGE });
        queued();
        expect((await write).stat).toMatchObject({ version: 1, dataLength: LARGE.length });
      }),
  },
};

/**
 * Limits the tenant's link so that a transfer needs `durationMs`. Checks that it completes, that a write behind it
 * succeeds, and that the tenant loses nothing.
 */
async function checkTransfer(transfer: Transfer, scene: Scene, durationMs: number): Promise<void> {
  const { tenant, admin, together } = scene;
  const limitMs = 2 * durationMs;
  const run = await transfer.prepare(scene, limitMs);
  await together();
  tenant.unpin();
  for (const proxy of tenant.proxies) proxy[transfer.direction].limit((8 * transfer.bytes) / durationMs);
  const startMs = performance.now();
  let unrelated: Promise<unknown> | undefined;
  await run(() => {
    unrelated = pause(FILL_MS).then(() => tenant.client.call('create', { path: `${tenant.root}/unrelated`, data: '' }));
    unrelated.catch(() => undefined);
  });
  await unrelated;
  const elapsedMs = performance.now() - startMs;
  await tenant.expectIntact(admin);
  expect(elapsedMs).toBeGreaterThan(0.9 * durationMs);
}

/** Returns one scenario per kind of transfer. */
export function slowLinkScenarios(durationMs: number): Group {
  return Object.fromEntries(
    Object.entries(transfers).map(([title, transfer]) => [
      `P14, rules 1, 2, 5, 7 and 9: ${title} in ${durationMs / 1000} s`,
      (scene: Scene) => checkTransfer(transfer, scene, durationMs),
    ]),
  );
}
