import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import type { Browser, Page } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { takeItem } from '../cluster/take-item';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { describeInBrowser, startHeadlessShell } from './chromium';
import { hideLoadWarnings } from './machine-load';
import { RunningConsole } from './running-console';

const minutes = 60_000;

describeInBrowser('the Locks, Sessions, Services and Cluster views in a browser', () => {
  let cluster: GroveCluster;
  let grove: RunningConsole;
  let browser: Browser;
  let page: Page;
  const clients: Recipes[] = [];

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'views' });
    grove = await RunningConsole.start(cluster.endpoints());
    browser = await startHeadlessShell();
    for (const id of cluster.ids) clients.push(await connectRecipes({ endpoints: [cluster.endpoint(id)], clientName: `<i>app-${id}</i>` }));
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
  const nextStep = () => page.locator('p', { hasText: 'Next step:' });

  test(
    'the first page shows the health, and suggests a first write while the tree is empty',
    async () => {
      await hideLoadWarnings(page);
      await page.getByRole('heading', { name: 'The cluster is healthy: 3 of 3 replicas are up' }).waitFor();
      await nextStep()
        .getByText(`grove --endpoints ${cluster.endpoint(1)} put /app hello`)
        .waitFor();
      await clients[0]?.client.create('/app', 'hello');
      await nextStep().getByText('the cluster needs no repair').waitFor();
      // The console's own reads have a name too.
      await open('Tree');
      await page.getByRole('treeitem').getByText('app').waitFor();
      await open('Cluster');
      await page
        .getByRole('link', { name: /grove-console\[\d+\]$/ })
        .first()
        .waitFor();
    },
    minutes,
  );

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
      await rows(new RegExp(`holding.*host-a${first.token}<i>app-1</i> 127\\.0\\.0\\.1:\\d+`)).waitFor();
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
    'finds a session by its name, its address or its ephemeral znodes',
    async () => {
      const [one, two] = clients;
      if (one === undefined || two === undefined) throw new Error('there are three clients');
      await two.client.create('/registered', 'here', { ephemeral: true });
      await open('Sessions');
      const address = (await page.locator(`[data-session="${two.client.sessionId}"]`).getByRole('link').textContent()) ?? '';
      expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
      const search = page.getByRole('searchbox');
      await search.fill('<i>APP-2');
      await page.getByText(/^1 of \d+ sessions$/).waitFor();
      await rows(address).getByText('<i>app-2</i>').waitFor();
      await search.fill(address);
      await page.getByText(/^1 of \d+ sessions$/).waitFor();
      await search.fill('/registered');
      await page.getByText('1 session', { exact: true }).waitFor();
      await rows(address).getByRole('link').click();
      await page.getByRole('heading', { name: '1 ephemeral znode' }).waitFor();
      await page.getByRole('link', { name: '/registered' }).waitFor();
      await page.getByRole('complementary').getByText('<i>app-2</i>').waitFor();
    },
    minutes,
  );

  const clientAt = (index: number): Recipes => {
    const client = clients[index];
    if (client === undefined) throw new Error('there are three clients');
    return client;
  };
  const goTo = (hash: string) => page.goto(new URL(hash, grove.url).href);
  const dialog = () => page.getByRole('dialog');

  test(
    'the list of locks shows every holder with its fencing token, as the queue does',
    async () => {
      const { client } = clientAt(0);
      await client.create('/shared', '');
      for (const tag of ['__READ__', '__READ__', '__WRIT__', '__READ__', '__READ__']) {
        await client.create(`/shared/${tag}`, '', { ephemeral: true, sequential: true });
      }
      await open('Locks');
      const lock = page.getByRole('rowgroup').filter({ hasText: '/shared' });
      await lock.getByText('<i>app-1</i>').first().waitFor();
      const stats = await Promise.all([0, 1].map((at) => client.exists(`/shared/__READ__000000000${at}`)));
      const column = (label: string) => lock.locator(`[data-label="${label}"]`).allTextContents();
      expect(await column('Fencing token')).toEqual(stats.map((stat) => String(stat?.czxid)));
      expect(await column('Waiters')).toEqual(['3']);
      await lock.getByRole('link', { name: '/shared' }).click();
      await page.getByRole('heading', { name: 'Held by 2 clients, 3 waiters' }).waitFor();
      await client.delete('/shared/__WRIT__0000000002');
      await page.getByRole('heading', { name: 'Held by 4 clients, no waiters' }).waitFor();
      await page.getByRole('link', { name: 'All locks' }).click();
      await lock.getByRole('row').nth(3).waitFor();
      for (const name of await client.getChildren('/shared').then(({ children }) => children)) await client.delete(`/shared/${name}`);
    },
    minutes,
  );

  test(
    'lists 1,000 locks of one session in the order of the tree, and reads only the holders that it shows',
    async () => {
      // The list of all locks would poll while these are being created, and read other holders than the final list shows.
      await page.goto('about:blank');
      await using many = await connectRecipes({ endpoints: cluster.endpoints() });
      const paths = Array.from({ length: 1_000 }, (_, at) => `/jobs/job-${at}`);
      const options = { ephemeral: true, sequential: true, parents: true };
      await many.client.create('/jobs', '');
      await Promise.all(paths.toReversed().map((path) => many.client.create(`${path}/lock-`, 'runner', options)));
      const requests: string[] = [];
      page.on('request', (request) => requests.push(request.postData() ?? ''));
      await goTo('#/locks/jobs');
      await page.getByRole('heading', { name: '1,000 locks below /jobs' }).waitFor();
      const listed = () => page.locator('tbody th').allTextContents();
      expect(await listed()).toEqual(paths.slice(0, 200));
      expect(requests.filter((body) => body.includes('/jobs/job-200'))).toEqual([]);
      await page.getByText('Show 200 more').click();
      await page.getByText('/jobs/job-399').waitFor();
      expect(await listed()).toEqual(paths.slice(0, 400));
    },
    minutes,
  );

  test(
    'lists locks for a user who may not list sessions',
    async () => {
      await using hold = await clientAt(0).lock('/locks/visible', { data: 'host-a' });
      await page.route('**/ListSessions', (route) =>
        route.fulfill({ status: 403, json: { code: 'permission_denied', message: 'NOAUTH' } }),
      );
      await goTo('#/locks/locks');
      await rows(`/locks/visiblehost-a${hold.token}unknown`).waitFor();
    },
    minutes,
  );

  test(
    'no table is cut off on a phone',
    async () => {
      const name = 'nightly_reconciliation_of_customer_invoices_in_europe';
      const clientName = 'billing-7d9f8b6c5d-x2x9k/reconciliation.js[4711]';
      await using long = await connectRecipes({ endpoints: cluster.endpoints(), clientName });
      await long.lock(`/phone/${name}`, { data: name });
      await long.register('/phone/web', JSON.stringify({ host: `${name}.internal`, port: 8080, zone: name }));
      // The Cluster view lists only the busiest clients, and the previous test's client has sent thousands of requests.
      await Promise.all(Array.from({ length: 1_000 }, () => long.client.exists(`/phone/${name}`)));
      await page.setViewportSize({ width: 375, height: 667 });
      const views = [
        ['#/cluster', clientName],
        ['#/locks', clientName],
        [`#/locks/phone/${name}`, 'holding'],
        ['#/sessions', clientName],
        ['#/services/phone', `${name}.internal`],
        [`#/tree/phone/${name}`, 'Ephemeral', 'Children'],
        [`#/tree/phone/${name}`, 'world:anyone', 'ACL'],
      ] as const;
      for (const [hash, text, tab] of views) {
        await goTo(hash);
        if (tab !== undefined) await page.getByRole('tab', { name: tab }).click();
        await page.locator('td', { hasText: text }).first().waitFor();
        expect([hash, await cutOffText(page)]).toEqual([hash, []]);
      }
    },
    minutes,
  );

  test(
    'releases a lock by force after a warning',
    async () => {
      const first = await clientAt(0).lock('/locks/stuck', { data: '<i>a</i>\u202e' });
      const next = clientAt(1).lock('/locks/stuck', { data: 'b' });
      await goTo('#/locks/locks/stuck');
      await page.getByRole('button', { name: 'Release' }).click();
      await dialog().getByText('<i>a</i>\\u202e').waitFor();
      await dialog().getByLabel('Force').check();
      await dialog().getByText('only fencing tokens protect the resource').waitFor();
      await dialog().getByRole('button', { name: 'Release lock' }).click();
      await page.getByRole('heading', { name: 'Held by b, no waiters' }).waitFor();
      await dialog().waitFor({ state: 'detached' });
      await until('the first holder to detect the loss', 10_000, () => first.signal.aborted);
      await first.release();
      await (await next).release();
    },
    minutes,
  );

  test(
    'P12 deletes a subtree with a running election only by force, and leaves the leader alone until then',
    async () => {
      await using candidate = await connectRecipes({ endpoints: cluster.endpoints() });
      const hold = await candidate.lock('/running/election');
      await goTo('#/tree/running');
      await page.getByRole('main').getByRole('button', { name: 'Delete', exact: true }).click();
      await dialog().getByText('These live lock nodes prevent the deletion').waitFor();
      const confirm = dialog().getByRole('button', { name: 'Delete 3 znodes' });
      expect([await confirm.isDisabled(), hold.isHeld]).toEqual([true, true]);
      await dialog().getByLabel('Force').check();
      await confirm.click();
      await dialog().waitFor({ state: 'detached' });
      expect(await candidate.client.exists('/running', { consistency: 'linearizable' })).toBeNull();
    },
    minutes,
  );

  test.each([
    ['releases a lock', (path: string) => `#/locks${path.slice(0, path.lastIndexOf('/'))}`, 'Release', 'Release lock'],
    ['deletes a lock node', (path: string) => `#/tree${path}`, 'Delete', 'Delete'],
  ])(
    'P12 %s only after its validity has ended',
    async (_, view, opens, confirms) => {
      await using holder = await connectRecipes({ endpoints: cluster.endpoints(), sessionTimeoutMs: 4_000 });
      const hold = await holder.lock(`/waited/${opens}`);
      const exists = async (): Promise<boolean> => (await clientAt(0).client.exists(hold.znode, { consistency: 'linearizable' })) !== null;
      await goTo(view(hold.znode));
      await page.getByRole('main').getByRole('button', { name: opens, exact: true }).click();
      await dialog().getByRole('button', { name: confirms }).click();
      await dialog().getByText('until no lock is valid').waitFor();
      expect(await exists()).toBe(true);
      await dialog().waitFor({ state: 'detached' });
      expect([hold.isHeld, await exists()]).toEqual([false, false]);
    },
    minutes,
  );

  test(
    'does not release a successor that has the same path, and explains a missing permission',
    async () => {
      const { client } = clientAt(0);
      const path = '/reused/lock-0000000000';
      await client.create('/reused', '');
      await client.create(path, 'old', { ephemeral: true });
      await goTo('#/locks/reused');
      await page.getByRole('button', { name: 'Release' }).click();
      await client.delete(path);
      await client.create(path, 'new', { ephemeral: true });
      await dialog().getByRole('button', { name: 'Release lock' }).click();
      await dialog().getByText('Nothing was deleted').waitFor();
      await dialog().getByRole('button', { name: 'Close' }).click();

      await client.setAcl('/reused', [{ rights: 1 | 16, identity: { scheme: 'world', id: 'anyone' } }]);
      await rows('new').getByRole('button', { name: 'Release' }).click();
      await dialog().getByLabel('Force').check();
      await dialog().getByRole('button', { name: 'Release lock' }).click();
      await dialog().getByRole('alert').getByText('requires the DELETE permission').waitFor();
      expect(await client.exists(path)).not.toBeNull();
    },
    minutes,
  );

  test(
    'closes a session after a wait, and explains a refusal',
    async () => {
      await using doomed = await connectRecipes({ endpoints: cluster.endpoints(), sessionTimeoutMs: 4_000 });
      await doomed.client.create('/<b>owned\u202e', '', { ephemeral: true });
      await goTo(`#/sessions/${doomed.client.sessionId}`);
      await page.getByRole('link', { name: '/<b>owned\\u202e' }).waitFor();
      await page.getByRole('button', { name: 'Close session' }).click();
      const refusal = { status: 403, json: { code: 'permission_denied', message: 'NOAUTH' } };
      await page.route('**/TerminateSession', (route) => route.fulfill(refusal), { times: 1 });
      await dialog().getByRole('button', { name: 'Close session' }).click();
      await dialog().getByText('Only a superuser can close a session').waitFor();
      await dialog().getByRole('button', { name: 'Close session' }).click();
      await dialog().getByText('until no lock is valid').waitFor();
      await page.getByText('This session has ended').waitFor();
      expect(await clientAt(0).client.exists('/<b>owned\u202e', { consistency: 'linearizable' })).toBeNull();
    },
    minutes,
  );

  test(
    'lists services live, including malformed registrations and those of Curator',
    async () => {
      const one = clientAt(0);
      await one.register('/elsewhere/db', 'db:5432');
      await open('Services');
      await page.getByRole('heading', { name: 'No services are registered below /services' }).waitFor();
      const web = await one.register('/services/web', JSON.stringify({ host: 'a', port: 80, zone: '<b>x</b>\u202e' }));
      await rows(/a:80.*zone: <b>x<\/b>\\u202e/)
        .getByRole('link', { name: String(one.client.sessionId), exact: true })
        .waitFor();
      await web.update('{"host":');
      await rows('{"host":').waitFor();
      await one.register('/services/web', Uint8Array.of(0, 255));
      await rows('2 bytes of data').waitFor();
      const curator = { name: 'api', id: '1', address: 'c', port: 81, sslPort: null, registrationTimeUTC: 1, serviceType: 'STATIC' };
      await one.client.put('/services/api/1', JSON.stringify(curator), { parents: true });
      await rows('c:81').waitFor();
      // A persistent instance has a link to its znode, but no session.
      expect(await rows('c:81').getByRole('link').allTextContents()).toEqual(['1']);
      await web.remove();
      await page.getByText('2 services, 2 instances').waitFor();
      await page.getByText('Only ephemeral znodes count as instances').waitFor();
      await page.getByRole('navigation', { name: 'Other services' }).getByRole('link', { name: '/elsewhere/db' }).click();
      await rows('db:5432').waitFor();
    },
    minutes,
  );

  test(
    'shows a queue as a queue, with its workers and dead letters as text',
    async () => {
      await using worker = await connectRecipes({ endpoints: cluster.endpoints(), clientName: '<i>mailer</i>' });
      for (const data of ['<b>poison</b>', 'hung', 'next']) await worker.queue('/team/mail').put(data);
      await worker.register('/team/web', 'web:80');
      const fail = await takeItem(worker.client, '/team/mail', { maxAttempts: 1 });
      await fail('<img src=x>\u202e');
      await takeItem(worker.client, '/team/mail');
      await goTo('#/locks/team/mail');
      await page.getByText('/team/mail is a queue.').waitFor();
      await goTo('#/services/team');
      await page.getByText('1 service, 1 instance').waitFor();
      await page.getByRole('link', { name: '/team/mail', exact: true }).click();
      await page.getByRole('heading', { name: '1 ready, 0 delayed, 1 active, 1 dead' }).waitFor();
      await page.getByText('all workers are busy').waitFor();
      await rows(/<i>mailer<\/i>.*hung/).waitFor();
      await takeItem(worker.client, '/team/mail');
      await page.getByRole('heading', { name: '0 ready, 0 delayed, 2 active, 1 dead' }).waitFor();
      await page.setViewportSize({ width: 375, height: 667 });
      expect(await cutOffText(page)).toEqual([]);
      await rows('<b>poison</b><img src=x>\\u202e').getByRole('link').click();
      await page.waitForURL(/#\/tree\/team\/mail\/dead\/entry-/);
      await goTo('#/queue/team/web');
      await page.getByRole('alert').getByText('NONODE').waitFor();
    },
    minutes,
  );

  test(
    'finds one of 1,000 instances',
    async () => {
      await using many = await connectRecipes({ endpoints: cluster.endpoints() });
      await many.client.put('/fleet/web', '', { parents: true });
      const options = { ephemeral: true, sequential: true };
      await Promise.all(Array.from({ length: 1_000 }, (_, at) => many.client.create('/fleet/web/instance-', `host-${at}:80`, options)));
      await goTo('#/services/fleet');
      await page.getByText('1 service, 1,000 instances').waitFor();
      expect(await page.getByRole('row').count()).toBe(21);
      await page.getByRole('button', { name: 'Show 200 more' }).click();
      await rows('host-219:80').waitFor();
      await page.getByRole('searchbox').fill('host-999:');
      await rows('host-999:80').waitFor();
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
      await finding.getByText('Next step: restart the replica').waitFor();
      await rows(/down/).waitFor();
      cluster.startReplica(lost);
      await verdict.getByText(/^The cluster is healthy: 3 of 3 replicas are up/).waitFor();
      await finding.waitFor({ state: 'detached' });
    },
    minutes,
  );

  test(
    'the header reports a replica that is down, and a lost quorum, outside the Cluster view',
    async () => {
      await open('Sessions');
      const header = (tone: string) => page.locator(`header .connection.is-${tone}`);
      await header('good').waitFor();
      // The page is served by replica 1, which keeps responding.
      await cluster.kill(3);
      await header('degraded').getByText('2 of 3 replicas are up').waitFor();
      await cluster.kill(2);
      await header('down').getByText('No leader: 1 of 3 replicas respond').waitFor();
      await page.getByText('This is the last known state, because no leader is reachable').waitFor();
      // A page that is opened during the outage starts with the remedy.
      await goTo('/');
      await nextStep().getByText('start the missing voters').waitFor();
      for (const id of [2, 3]) cluster.startReplica(id);
      await cluster.waitReady();
      await page.locator('header .connection a').waitFor({ state: 'detached' });
    },
    minutes,
  );

  test(
    'a hung console server is not blamed on the replicas',
    async () => {
      const verdict = page.getByRole('heading', { level: 1 });
      await verdict.getByText('3 of 3 replicas are up').waitFor();
      await page.evaluate(`verdicts_ = []; new MutationObserver(() => verdicts_.push(document.querySelector('h1')?.textContent))
        .observe(document.body, { subtree: true, childList: true, characterData: true })`);
      grove.signal('SIGSTOP');
      await verdict
        .getByText('the console server does not respond')
        .waitFor()
        .finally(() => grove.signal('SIGCONT'));
      await verdict.getByText('3 of 3 replicas are up').waitFor();
      expect(await page.evaluate('verdicts_.join()')).not.toMatch(/0 of 3|No replica/);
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
      const chart = page.getByRole('figure').filter({ hasText: /^Writes/ });
      // The highest point of the line, as a fraction of the axis, must be the peak that the chart states.
      const html = await chart.innerHTML();
      const [axis = 0, peak = 0] = [/chart-axis.*?<span>([\d.,]+)/, /peak ([\d.,]+)/].map((pattern) =>
        Number(pattern.exec(html)?.[1]?.replace(',', '')),
      );
      const top = Math.min(...Array.from(html.matchAll(/[ML][\d.]+ ([\d.]+)/g), ([, y]) => Number(y)));
      expect(Math.abs(peak / axis - (1 - top / 60))).toBeLessThan(0.03);
    },
    minutes,
  );
});

/** Returns the text of the table cells that extend beyond the window or hide some of their content, and `main` if it scrolls sideways. */
function cutOffText(page: Page): Promise<readonly string[]> {
  return page.evaluate(`[...document.querySelectorAll('main, .table-frame, .long-table, table:not(.cards) th, tbody th, td')]
    .filter((each) => each.getBoundingClientRect().right > innerWidth + 1 || each.scrollWidth > each.clientWidth + 1 ||
      (each.matches('td') && each.scrollHeight > each.clientHeight + 1))
    .map((each) => each.matches('th, td') ? each.textContent : each.className || each.localName)`);
}
