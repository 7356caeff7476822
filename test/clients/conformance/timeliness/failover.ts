import { pause } from '../../../cluster/until';
import { EVENTUALLY_MS } from '../driver';
import type { Scene } from './stage';
import { awaitChange, changesOf } from './tenant';

/** The bound of P13. */
export const FAILOVER_MS_MAX = 3_000;
/** A lock that is not renewed is invalid after this time. */
const LOCK_VALIDITY_MS = 6_700;

/** Checks that the tenant's watch, cache and writes work again within `limitMs` after `impair` has returned, and that it loses nothing. */
export async function checkFailover({ tenant, admin }: Scene, impair: () => unknown, limitMs = FAILOVER_MS_MAX): Promise<void> {
  const { client, path, root } = tenant;
  const handles = [await client.open('watch', { path }), await client.open('cache', { path })];
  tenant.unpin();
  await impair();
  const startMs = performance.now();
  const delayOf = async (work: Promise<unknown>): Promise<number> => work.then(() => Math.round(performance.now() - startMs));
  const [write, , watch = 0, cache = 0] = await Promise.all([
    delayOf(client.call('create', { path: `${root}/written`, data: '' })),
    admin.setData(path, 'changed'),
    ...handles.map((handle) => delayOf(awaitChange(handle, 'changed', EVENTUALLY_MS))),
  ]);
  process.stderr.write(`delays of ${client.driver.name}: write ${write} ms, watch ${watch} ms, cache ${cache} ms\n`);
  await pause(startMs + LOCK_VALIDITY_MS - performance.now());
  await tenant.expectIntact(admin);
  expect(handles.map(changesOf)).toEqual([['changed'], ['changed']]);
  expect(Object.entries({ write, watch, cache }).filter(([, delayMs]) => delayMs > limitMs)).toEqual([]);
}
