/**
 * Regenerates the console screenshots in docs/images. Requires Chromium and a current build:
 *
 *     node .config/scripts/setup.mjs && node test/dist/docs/screenshots.js
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '@grove/local-cluster';
import { connectRecipes, type Recipes } from '@grove/recipes';
import type { Page } from 'playwright-core';
import { startBrowser } from '../browser/chromium';
import { RunningConsole } from '../browser/running-console';
import { repositoryRoot } from '../cluster/repository';
import { until } from '../cluster/until';

const LOCK = '/locks/nightly-report';
const configuration = {
  '/config/database': { host: 'db1.internal', port: 5432, poolSize: 20, replicas: ['db2.internal', 'db3.internal'] },
  '/config/features': { newCheckout: true, darkMode: false },
  '/config/rate-limits': { requestsPerSecond: 500, burst: 100 },
};

/**
 * Creates the sample data: configuration znodes, a service with one instance per worker, and a lock. The first worker holds the lock, and
 * the others wait for it.
 */
async function populate(workers: readonly Recipes[]): Promise<void> {
  for (const [path, value] of Object.entries(configuration))
    await workers[0]?.client.create(path, JSON.stringify(value), { parents: true });
  for (const [index, worker] of workers.entries()) {
    const name = `worker-${index + 1}`;
    await worker.register('/services/billing', JSON.stringify({ host: name, port: 8080 }));
    // Ignore the rejection that a waiting call gets when its client is closed.
    worker.lock(LOCK, { data: name }).catch(() => undefined);
    await until(`${name} has a lock node`, 10_000, async () => (await worker.client.exists(LOCK))?.numChildren === index + 1);
  }
}

/** Sends reads and writes for `durationMs`, so that the charts have data. */
async function generateLoad({ client }: Recipes, durationMs: number): Promise<void> {
  const end = performance.now() + durationMs;
  while (performance.now() < end) {
    await Promise.all(Object.keys(configuration).map((path) => client.getData(path)));
    await client.setData('/config/features', JSON.stringify(configuration['/config/features']));
    await sleep(50);
  }
}

async function capture(page: Page, workers: readonly Recipes[]): Promise<void> {
  const open = (view: string) => page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view }).click();
  const save = async (name: string, height: number) => {
    await page.setViewportSize({ width: 1000, height });
    await page.mouse.move(0, 0);
    await sleep(1_500); // Wait for the console's highlighting of recent changes to fade.
    await page.screenshot({ path: join(repositoryRoot, 'docs', 'images', `console-${name}.png`) });
  };
  const select = (name: string) => page.getByRole('treeitem').getByText(name, { exact: true }).click();

  for (const name of ['services', 'billing', 'locks', 'config']) {
    await select(name);
    await page.keyboard.press('ArrowRight');
  }
  await select('database');
  await page.getByText('db2.internal').first().waitFor();
  await save('tree', 524);

  await open('Locks');
  await page.getByRole('link', { name: LOCK }).first().click();
  await page.getByRole('row').filter({ hasText: 'worker-3' }).waitFor();
  await save('locks', 400);

  await open('Cluster');
  await Promise.all([...workers.map((worker) => generateLoad(worker, 32_000)), sleep(30_000).then(() => save('cluster', 624))]);
}

async function main(): Promise<void> {
  const cleanups: (() => Promise<unknown>)[] = [];
  try {
    const cluster = await startCluster();
    cleanups.push(() => cluster.stop());
    const workers = await Promise.all(cluster.endpoints.map((endpoint) => connectRecipes({ endpoints: [endpoint] })));
    cleanups.push(() => Promise.all(workers.map((worker) => worker.close())));
    await populate(workers);

    const server = await RunningConsole.start(cluster.endpoints);
    cleanups.push(() => server.stop());
    const browser = await startBrowser();
    cleanups.push(() => browser.close());
    const page = await browser.newPage({ colorScheme: 'light', locale: 'en-US', timezoneId: 'UTC' });
    await page.goto(server.url);
    await capture(page, workers);
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }
}

void main();
