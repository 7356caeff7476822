import { rmSync } from 'node:fs';
import { connect, type GroveClient } from '@grove/typescript';
import type { Browser, Locator, Page } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { describeInBrowser, startHeadlessShell } from './chromium';
import { RunningConsole } from './running-console';

const minutes = 60_000;
jest.setTimeout(minutes);

describeInBrowser('the History tab in a browser', () => {
  let cluster: GroveCluster;
  let grove: RunningConsole;
  let browser: Browser;
  let page: Page;
  let client: GroveClient;

  beforeAll(async () => {
    [cluster, browser] = await Promise.all([GroveCluster.start({ name: 'console-history', replicas: 1 }), startHeadlessShell()]);
    grove = await RunningConsole.start(cluster.endpoints());
    client = await connect({ endpoints: cluster.endpoints(), auth: [{ scheme: 'digest', credential: '<u>ann:secret' }] });
    page = await browser.newPage();
    page.setDefaultTimeout(20_000);
    await page.goto(grove.url);
  }, 2 * minutes);
  afterEach(() => page.unrouteAll());
  afterAll(async () => {
    await browser.close();
    await grove.stop();
    await client.close();
    await cluster.close();
  });

  async function openHistory(path: string): Promise<void> {
    await page.goto(new URL(`#/tree${path}`, grove.url).href);
    await page.reload();
    await page.getByRole('tab', { name: 'History' }).click();
  }
  const entries = (): Locator => page.getByRole('list', { name: 'Changes' }).getByRole('listitem');
  const entry = (text: string): Locator => entries().filter({ hasText: text });
  const dialog = (): Locator => page.getByRole('dialog');
  const press = (name: string): Promise<void> => dialog().getByRole('button', { name, exact: true }).click();
  const textOf = async (path: string): Promise<string> => Buffer.from((await client.getData(path)).data).toString();

  test('lists the changes with their differences and their writer, as text', async () => {
    await client.create('/listed', '{"color":"red","size":1}');
    const { zxid } = await client.setData('/listed', '{"color":"<b>blue</b>\u202e","size":1}');
    await client.setAcl('/listed', [{ rights: 17, identity: { scheme: 'world', id: 'anyone' } }]);
    await openHistory('/listed');
    await page.getByText(/No older changes\. The history begins at/).waitFor();
    expect(await entries().locator('.entry-summary').allInnerTexts()).toEqual([
      'Set ACL of /listed',
      'Set data of /listed',
      'Created /listed',
    ]);
    const change = entry('Set data');
    expect(await change.locator('del, ins').allTextContents()).toEqual(['  "color": "red",', '  "color": "<b>blue</b>\\u202e",']);
    for (const fact of [`zxid ${zxid}`, 'client write', `session ${client.sessionId}`, 'digest:<u>ann']) {
      expect(await change.textContent()).toContain(fact);
    }
    expect(await entry('Set ACL').locator('ins').allTextContents()).toEqual([expect.stringContaining('read, admin')]);
  });

  test('reads older pages without a gap or a repetition', async () => {
    await client.create('/paged', '0');
    await Promise.all(Array.from({ length: 39 }, (_, at) => client.setData('/paged', String(at + 1))));
    await openHistory('/paged');
    await page.getByRole('button', { name: 'Show older changes' }).click();
    await page.getByText('No older changes').waitFor();
    expect(await entries().locator('ins').allTextContents()).toEqual(Array.from({ length: 40 }, (_, at) => String(39 - at)));
  });

  test('shows a deleted subtree as one entry of its parent, and restores it', async () => {
    await client.put('/parent/app/<i>', 'kept', { parents: true });
    await client.multi(Array.from({ length: 600 }, (_, at) => ({ type: 'create', path: `/parent/app/n${at}`, data: 'x' })));
    await client.delete('/parent/app', { subtree: true });
    await openHistory('/parent');
    await entry('Created 600 znodes below /parent/app').waitFor();
    await entry('Deleted /parent/app and 601 descendants').getByRole('link', { name: '/parent/app' }).click();
    await page.getByRole('heading', { name: '/parent/app' }).waitFor();
    await entry('Deleted /parent/app and 601 descendants').getByRole('button', { name: 'Restore to before' }).click();
    await dialog().getByText('/parent/app/<i>').waitFor();
    expect(await client.exists('/parent/app')).toBeNull();
    await press('Restore 602 znodes');
    await dialog().getByText('Restored 602 znodes.').waitFor();
    expect(await textOf('/parent/app/<i>')).toBe('kept');
    await press('Close');
    await entries().first().getByText('Deleted').waitFor({ state: 'detached' });
  });

  test('keeps a znode-by-znode deletion together across unrelated writes and pages, and offers the moment before it', async () => {
    await client.put('/burst/other', '', { parents: true });
    await client.create('/burst/app', '');
    const children = Array.from({ length: 100 }, (_, at) => `/burst/app/n${at}`);
    await client.multi(children.map((path) => ({ type: 'create', path, data: 'x' })));
    await Promise.all(
      children.flatMap((path, at) => [client.delete(path), ...(at % 40 === 10 ? [client.setData('/burst/other', `after ${at}`)] : [])]),
    );
    await client.delete('/burst/app');
    await openHistory('/burst');
    await entry('Created 100 znodes').waitFor();
    expect((await entries().locator('.entry-summary').allInnerTexts()).slice(0, 5)).toEqual([
      'Deleted /burst/app and 100 descendants',
      ...Array<string>(3).fill('Set data of /burst/other'),
      'Created 100 znodes below /burst/app',
    ]);
    expect(await entry('Set data').locator('ins').allTextContents()).toEqual(['after 90', 'after 50', 'after 10']);

    await openHistory('/burst/app');
    await page.getByLabel('Include descendants').uncheck();
    await entry('Deleted /burst/app and').waitFor({ state: 'detached' });
    await entry('Deleted /burst/app').filter({ hasNotText: 'descendants' }).getByRole('button', { name: 'Restore to before' }).click();
    await dialog().getByText('would also bring back 100 znodes').waitFor();
    await press('Restore 1 znode');
    await dialog().getByText('The restore is incomplete: restored 1 znode, 100 not restored.').waitFor();
    await dialog().getByRole('button', { name: 'Preview zxid' }).click();
    await press('Restore 100 znodes');
    await dialog().getByText('Restored 100 znodes.').waitFor();
  });

  test('overwrites and deletes only on request, and keeps what changed after the preview', async () => {
    await client.multi(['/edited', '/edited/a', '/edited/b'].map((path) => ({ type: 'create', path, data: 'old' })));
    await Promise.all([client.setData('/edited/a', 'new'), client.setData('/edited/b', 'new'), client.create('/edited/c', '')]);
    await openHistory('/edited');
    await entry('Created /edited and 2 descendants').getByRole('button', { name: 'Restore this version' }).click();
    await dialog().getByText('Nothing to restore with these options').waitFor();
    await dialog().getByText('/edited/a').click();
    await dialog().locator('ins', { hasText: 'new' }).waitFor();
    await dialog().getByLabel('Overwrite').check();
    await dialog().getByLabel('Delete znodes').check();
    await dialog().getByRole('button', { name: 'Restore 2 znodes and delete 1' }).waitFor();
    await client.setData('/edited/b', 'newest');
    await press('Restore 2 znodes and delete 1');
    await dialog().getByText('The restore is incomplete: restored 1 znode and deleted 1, 1 not restored.').waitFor();
    await dialog().getByText('/edited/b').waitFor();
    expect([await textOf('/edited/a'), await textOf('/edited/b'), await client.exists('/edited/c')]).toEqual(['old', 'newest', null]);
  });

  test('undoes a whole move from its destination, without reverting unrelated later changes', async () => {
    await client.put('/top/x', 'moved', { parents: true });
    await client.create('/bystander', 'old');
    await client.multi([
      { type: 'create', path: '/top2', data: '' },
      { type: 'create', path: '/top2/x', data: 'moved' },
      { type: 'delete', path: '/top/x' },
      { type: 'delete', path: '/top' },
    ]);
    await Promise.all([client.setData('/bystander', 'new'), client.create('/later', 'kept')]);
    await openHistory('/top2');
    await entry('Created /top2 and 1 descendant').getByRole('button', { name: 'Restore to before' }).click();
    await dialog().getByText('select Delete to remove the other copy').waitFor();
    await dialog().getByLabel('Overwrite').check();
    await dialog().getByLabel('Delete znodes').check();
    const whole = dialog().getByLabel('Undo the whole write, which also changed /top');
    await whole.uncheck();
    await dialog().getByText('/top was moved to /top2').waitFor();
    expect(await dialog().getByRole('button', { name: 'Restore', exact: true }).isDisabled()).toBe(true);
    await whole.check();
    await press('Restore 2 znodes and delete 2');
    await dialog().getByText('Restored 2 znodes and deleted 2.').waitFor();
    expect(await Promise.all(['/top/x', '/bystander', '/later'].map(textOf))).toEqual(['moved', 'new', 'kept']);
    expect(await client.exists('/top2')).toBeNull();
  });

  test('recreates the shared parent of several paths once', async () => {
    await client.multi(['/shared', '/shared/a', '/shared/b'].map((path) => ({ type: 'create', path, data: '' })));
    await client.multi(['/shared/a', '/shared/b'].map((path) => ({ type: 'delete', path })));
    await client.setData('/shared', 'separates the deletions');
    await client.delete('/shared');
    await openHistory('/shared');
    await entry('Deleted /shared/a, deleted /shared/b').getByRole('button', { name: 'Restore to before' }).click();
    await press('Restore 3 znodes');
    await dialog().getByText('Restored 3 znodes.').waitFor();
  });

  test('reports what cannot be restored, and stops a restore on request', async () => {
    await client.put('/guarded/a', 'x', { parents: true });
    await client.delete('/guarded/a');
    await client.setAcl('/guarded', [{ rights: 1, identity: { scheme: 'world', id: 'anyone' } }]);
    await openHistory('/guarded/a');
    await entry('Deleted').getByRole('button', { name: 'Restore to before' }).click();
    await dialog().getByRole('button', { name: 'Restore 1 znode' }).waitFor();
    // The first attempt is never answered, so that it is still running when the user stops it.
    await page.route('**/Restore', () => undefined, { times: 1 });
    await press('Restore 1 znode');
    await dialog().getByRole('progressbar').waitFor();
    await press('Stop');
    await dialog().getByText('Stopped after at least 0 of 1 znode').waitFor();
    await press('Preview again');
    await press('Restore 1 znode');
    await dialog().getByText('could not be restored').waitFor();
    await dialog().getByText('NOAUTH').waitFor();
  });

  test('finds deletions behind many other changes', async () => {
    await client.put('/filtered/app/a', 'x', { parents: true });
    for (const path of ['/filtered/app/a', '/filtered/app']) await client.delete(path);
    await client.delete((await client.create('/filtered/owned', '', { ephemeral: true })).path);
    await client.multi(Array.from({ length: 600 }, (_, at) => ({ type: 'create', path: `/filtered/n${at}`, data: '' })));
    await openHistory('/filtered');
    const summaries = () => entries().locator('.entry-summary').allInnerTexts();
    await page.getByLabel('Show').selectOption('Deletions');
    await page.getByText('No older deletions').waitFor();
    expect(await summaries()).toEqual(['Deleted /filtered/owned', 'Deleted /filtered/app and 1 descendant']);
    await page.getByLabel('Show').selectOption('Deletions, except of ephemeral znodes');
    await entry('/filtered/owned').waitFor({ state: 'detached' });
    await entry('Deleted').getByRole('button', { name: 'Restore to before' }).click();
    await press('Restore 2 znodes');
    await dialog().getByText('Restored 2 znodes.').waitFor();
    await press('Close');
  });

  test('explains that a moment is not retained', async () => {
    await openHistory('/listed');
    await page.getByLabel('Up to').fill('2001-01-01T00:00');
    await page.getByRole('button', { name: 'Refresh' }).click();
    await page.getByText('That moment is not retained.').waitFor();
  });

  test('explains that the history is disabled', async () => {
    const message = 'UNIMPLEMENTED: the history is disabled on this replica';
    await page.route('**/ListChanges', (route) => route.fulfill({ status: 501, json: { code: 'unimplemented', message } }));
    await openHistory('/listed');
    await page.getByRole('alert').getByText('The history is disabled.').waitFor();
  });

  // This test replaces the cluster, so it must be the last.
  test('shows nothing of a cluster that was recreated', async () => {
    await openHistory('/listed');
    await entry('Created /listed').waitFor();
    await client.close();
    await cluster.kill(1);
    rmSync(cluster.dataDirectory(1), { recursive: true });
    cluster.startReplica(1);
    await page.getByRole('heading', { name: 'The endpoints now lead to another cluster' }).waitFor();
    expect(await page.locator('body').innerText()).not.toMatch(/zxid|listed|replicas are up/);
  });
});
