/**
 * Regenerates the console screenshots in docs/images. Requires Chromium and a current build:
 *
 *     node .config/scripts/run.mjs test/docs/screenshots.ts
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster, type LocalCluster } from '@grove/local-cluster';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import type { Page } from 'playwright-core';
import { startBrowser } from '../browser/chromium';
import { hideLoadWarnings } from '../browser/machine-load';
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
 * Creates the sample data: configuration znodes, services with one instance per worker, and locks. The first worker holds `LOCK`, and
 * the others wait for it.
 */
async function populate(workers: readonly Recipes[]): Promise<void> {
  for (const [path, value] of Object.entries(configuration))
    await workers[0]?.client.create(path, JSON.stringify(value), { parents: true });
  for (const [index, worker] of workers.entries()) {
    const name = `worker-${index + 1}`;
    await worker.register('/services/billing', JSON.stringify({ host: `10.0.4.1${index}`, port: 8080, zone: `eu-west-1${'abc'[index]}` }));
    if (index > 0)
      await worker.register('/services/search', JSON.stringify({ host: `search-${index}.internal`, port: 9200, shard: index }));
    if (index > 0) await worker.readLock('/locks/catalog', { data: name });
    await worker.lock(`/locks/shards/${[10, 2, 1][index]}`, { data: name });
    // Ignore the rejection that a waiting call gets when its client is closed.
    worker.lock(LOCK, { data: name }).catch(() => undefined);
    await until(`${name} has a lock node`, 10_000, async () => (await worker.client.exists(LOCK))?.numChildren === index + 1);
  }
}

/** Changes a setting and deletes a subtree, so that the History tab has entries. */
async function makeHistory({ client }: Recipes): Promise<void> {
  const tenants = ['acme', 'globex', 'initech'].map((name) => `/config/tenants/${name}`);
  for (const path of tenants) await client.create(path, '{}', { parents: true });
  await client.setData('/config/database', JSON.stringify({ ...configuration['/config/database'], poolSize: 50 }));
  for (const path of [...tenants, '/config/tenants']) await client.delete(path);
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

async function capture(page: Page, cluster: LocalCluster, workers: readonly Recipes[]): Promise<void> {
  const open = (view: string) => page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view }).click();
  const save = async (name: string, height: number) => {
    await page.setViewportSize({ width: 1000, height });
    await page.mouse.move(0, 0);
    await sleep(1_500); // Wait for the console's highlighting of recent changes to fade.
    await page.screenshot({ path: join(repositoryRoot, 'docs', 'images', `console-${name}.png`) });
  };
  const select = (name: string) => page.getByRole('treeitem').getByText(name, { exact: true }).click();

  await open('Tree');
  for (const name of ['services', 'billing', 'locks', 'config']) {
    await select(name);
    await page.keyboard.press('ArrowRight');
  }
  await select('database');
  await page.getByText('db2.internal').first().waitFor();
  await save('tree', 516);

  for (const worker of workers.slice(0, 1)) await makeHistory(worker);
  await select('config');
  await page.getByRole('tab', { name: 'History' }).click();
  await page.getByText('"poolSize": 50').waitFor();
  await save('history', 680);

  await open('Locks');
  await page.getByText('worker-3/billing.js').first().waitFor();
  await save('locks', 530);

  await open('Services');
  await page.getByText('search-2.internal').waitFor();
  await save('services', 460);

  await open('Cluster');
  await Promise.all([...workers.map((worker) => generateLoad(worker, 40_000)), sleep(36_000).then(() => save('cluster', 796))]);

  await Promise.all(workers.map((worker) => worker.close()));
  for (const replica of cluster.replicas.slice(1)) await replica.kill();
  await page.getByText('start the missing voters').waitFor();
  await save('no-quorum', 348);
}

async function main(): Promise<void> {
  const cleanups: (() => Promise<unknown>)[] = [];
  try {
    const cluster = await startCluster();
    cleanups.push(() => cluster.stop());
    const workers = await Promise.all(
      cluster.endpoints.map((endpoint, at) =>
        connectRecipes({ endpoints: [endpoint], clientName: `worker-${at + 1}/billing.js[${4711 + 37 * at}]` }),
      ),
    );
    cleanups.push(() => Promise.all(workers.map((worker) => worker.close())));
    await populate(workers);

    const server = await RunningConsole.start(cluster.endpoints);
    cleanups.push(() => server.stop());
    const browser = await startBrowser();
    cleanups.push(() => browser.close());
    const page = await browser.newPage({ colorScheme: 'light', locale: 'en-US', timezoneId: 'UTC' });
    page.setDefaultTimeout(60_000);
    await hideLoadWarnings(page);
    await page.goto(server.url);
    await capture(page, cluster, workers);
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }
}

void main();
