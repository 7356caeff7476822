import { connectRecipes, type Recipes } from '@grove/recipes';
import type { Browser, Page } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { UnaryClient } from '../cluster/unary-client';
import { describeInBrowser, startBrowser } from './chromium';
import { RunningConsole } from './running-console';

const minutes = 60_000;

describeInBrowser('the Locks, Sessions and Cluster views in a browser', () => {
  let cluster: GroveCluster;
  let grove: RunningConsole;
  let browser: Browser;
  let page: Page;
  const clients: Recipes[] = [];

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'views' });
    grove = await RunningConsole.start(cluster.endpoints());
    browser = await startBrowser();
    for (const id of cluster.ids) clients.push(await connectRecipes({ endpoints: [cluster.endpoint(id)] }));
  }, 2 * minutes);
  afterAll(async () => {
    await browser.close();
    await grove.stop();
    await Promise.all(clients.map((client) => client.close()));
    await cluster.close();
  }, minutes);

  beforeEach(async () => {
    page = await browser.newPage();
    page.setDefaultTimeout(20_000);
    await page.goto(grove.url);
  });
  afterEach(() => page.close());

  const open = (view: string) => page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view }).click();
  const rows = (text: string | RegExp) => page.getByRole('row').filter({ hasText: text });

  test(
    "shows a lock's holder and waiters, and updates them live",
    async () => {
      const [one, two, three] = clients;
      if (one === undefined || two === undefined || three === undefined) throw new Error('there are three clients');
      const first = await one.lock('/locks/report', { data: 'host-a' });
      const next = two.lock('/locks/report', { data: '<b>host-b</b>' });
      await open('Locks');
      // Active locks are listed, so the user need not know the path.
      await page.getByRole('link', { name: '/locks/report' }).first().click();
      await page.getByRole('heading', { name: 'Held by host-a, 1 waiter' }).waitFor();
      const last = three.lock('/locks/report', { data: 'host-c' });
      await page.getByRole('heading', { name: 'Held by host-a, 2 waiters' }).waitFor();
      await rows(/holding.*host-a.*127\.0\.0\.1:\d+/).waitFor();
      await rows(/waiting.*<b>host-b<\/b>.*127\.0\.0\.1:\d+/).waitFor();
      await first.release();
      await page.getByRole('heading', { name: 'Held by <b>host-b</b>, 1 waiter' }).waitFor();
      await rows(/holding.*host-b/)
        .getByRole('link', { name: String(two.client.sessionId), exact: true })
        .click();
      await page.getByRole('heading', { name: `Session ${two.client.sessionId}` }).waitFor();
      for (const hold of [next, last]) await (await hold).release();
      await page.getByRole('heading', { name: 'No ephemeral znodes' }).waitFor();
    },
    minutes,
  );

  test(
    'finds a session by its address or its ephemeral znodes',
    async () => {
      const [one, two] = clients;
      if (one === undefined || two === undefined) throw new Error('there are three clients');
      await two.client.create('/registered', 'here', { ephemeral: true });
      await open('Sessions');
      const address = (await page.locator(`[data-session="${two.client.sessionId}"]`).getByRole('link').textContent()) ?? '';
      expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
      const search = page.getByRole('searchbox');
      await search.fill(address);
      await page.getByText(/^1 of \d+ sessions$/).waitFor();
      await search.fill('/registered');
      await page.getByText('1 session', { exact: true }).waitFor();
      await rows(address).getByRole('link').click();
      await page.getByRole('heading', { name: '1 ephemeral znode' }).waitFor();
      await page.getByRole('link', { name: '/registered' }).waitFor();
    },
    minutes,
  );

  test(
    'renders only the visible rows among thousands of sessions',
    async () => {
      const client = new UnaryClient(cluster.endpoint(1));
      let last = 0;
      for (let opened = 0; opened < 3_000; opened += 200) {
        const sessions = await Promise.all(Array.from({ length: 200 }, () => client.openSession(60_000)));
        last = Math.max(last, ...sessions.map(({ session_id: id }) => id));
      }
      client.close();
      await open('Sessions');
      await page.getByText(/^3,\d{3} sessions$/).waitFor();
      await page.getByRole('region', { name: 'Sessions' }).focus();
      await page.keyboard.press('End');
      await page.locator(`[data-session="${last}"]`).waitFor();
      expect(await page.getByRole('row').count()).toBeLessThan(60);
      await page.getByRole('searchbox').fill(String(last));
      await page.getByText(/^1 of 3,\d{3} sessions$/).waitFor();
    },
    minutes,
  );

  test(
    'reports a replica failure with a remedy, and then the recovery',
    async () => {
      await open('Cluster');
      const verdict = page.getByRole('heading', { level: 1 });
      await verdict.getByText(/^The cluster is healthy: 3 of 3 replicas are up, replica \d is the leader$/).waitFor();
      const [lost = 0] = cluster.ids.filter((id) => id !== 1);
      await cluster.kill(lost);
      await verdict.getByText(/^The cluster has a problem: 2 of 3 replicas are up, replica \d is the leader$/).waitFor();
      const finding = page.getByRole('listitem').filter({ hasText: `Replica ${lost}: the client port` });
      await finding.getByText('restart the replica').waitFor();
      await rows(/down/).waitFor();
      cluster.startReplica(lost);
      await verdict.getByText(/^The cluster is healthy: 3 of 3 replicas are up/).waitFor();
      await finding.waitFor({ state: 'detached' });
    },
    minutes,
  );

  test(
    'the charts show the current load',
    async () => {
      await open('Cluster');
      const client = clients[0]?.client;
      const writes = page.getByRole('img', { name: /^Writes in the last minute: now writes (?!0\/s)\d/ });
      let isSeen = false;
      const seen = writes.waitFor().finally(() => (isSeen = true));
      await client?.create('/load', '');
      while (!isSeen) await client?.setData('/load', 'x');
      await seen;
      await page.getByRole('img', { name: /^Write latency in the last minute: now p50 [\d.]+ m?s, p99 [\d.]+ m?s/ }).waitFor();
    },
    minutes,
  );
});
