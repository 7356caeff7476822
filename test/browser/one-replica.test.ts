import { connect, status } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { startMisaddressed } from '../cluster/misaddressed-cluster';
import { superuser } from '../cluster/superuser';
import { describeInBrowser, startBrowser } from './chromium';
import { RunningConsole } from './running-console';

describeInBrowser('the console with one reachable replica', () => {
  const cleanups: (() => Promise<unknown>)[] = [];
  afterAll(async () => {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }, 60_000);

  test('shows its own cluster, although the advertised addresses lead to another one', async () => {
    const other = await GroveCluster.start({ name: 'console-other', replicas: 1 });
    cleanups.push(() => other.close());
    const own = await startMisaddressed({ name: 'console-own', flags: superuser.flags }, () => other.endpoint(1));
    cleanups.push(() => own.close());
    const leader = await own.leader();
    const [entry = 0, third = 0] = own.ids.filter((id) => id !== leader);
    const client = await connect({ endpoints: [own.endpoint(third)] });
    cleanups.push(() => client.close(0));
    const grove = await RunningConsole.start([own.endpoint(entry)], ...superuser.args);
    cleanups.push(() => grove.stop());
    const browser = await startBrowser();
    cleanups.push(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(20_000);
    await page.goto(grove.url);
    const open = (view: string) => page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view }).click();

    await open('Sessions');
    // Only the replica that a client is connected to knows the client's port.
    await page
      .getByRole('row')
      .filter({ hasText: String(client.sessionId) })
      .getByText(/127\.0\.0\.1:\d+/)
      .waitFor();
    await open('Cluster');
    await page.getByRole('heading', { name: /3 of 3 replicas are up, replica \d is the leader/ }).waitFor();
    expect(await page.getByText('Cluster ID').textContent()).toBe(`Cluster ID ${(await status(own.endpoint(entry))).clusterId}`);
    await own.kill(third);
    await page.getByRole('heading', { name: /has a problem: 2 of 3 replicas are up/ }).waitFor();
    await page.locator(`tr[data-replica="${third}"]`).getByText(/^down/).waitFor();
  }, 180_000);
});
