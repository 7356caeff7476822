import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type GroveClient } from '@grove/typescript';
import type { Browser, Page } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { describeInBrowser, startHeadlessShell } from './chromium';
import { RunningConsole } from './running-console';
import { aclCases } from './tree-cases/acl-cases';
import { browsingCases } from './tree-cases/browsing-cases';
import { deleteCases } from './tree-cases/delete-cases';
import { editorCases } from './tree-cases/editor-cases';
import { formCases } from './tree-cases/form-cases';
import { transferCases } from './tree-cases/transfer-cases';
import { createChildren, openConsolePage, openPath, type TreeFixture } from './tree-cases/tree-fixture';

const cli = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const minutes = 60_000;

describeInBrowser('the console in a browser', () => {
  let cluster: GroveCluster;
  let grove: RunningConsole;
  let browser: Browser;
  let page: Page;
  /** A client that changes the tree independently of the console. It is connected to a replica that is never stopped. */
  let other: UnaryClient;
  let client: GroveClient;
  let faults: string[];

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'browser', stableLeader: true, flags: superuser.flags });
    client = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
    other = new UnaryClient(cluster.endpoint(3));
    grove = await RunningConsole.start(cluster.endpoints());
    browser = await startHeadlessShell();
  }, 2 * minutes);
  afterAll(async () => {
    await browser.close();
    expect(await grove.stop()).toBe(0);
    other.close();
    await client.close(0);
    await cluster.close();
  }, minutes);

  beforeEach(async () => ({ page, faults } = await openConsolePage(browser, grove.url)));
  afterEach(async () => {
    await page.close();
    expect(faults).toEqual([]);
  });

  const line = (name: string) => page.getByRole('treeitem').filter({ has: page.getByText(name, { exact: true }) });
  const value = () => page.getByRole('region', { name: 'Value' });
  const editor = () => page.getByRole('textbox', { name: 'Data' });
  const open = (path: string) => openPath(page, path);

  test(
    'expands the tree with the keyboard and shows changes by other clients live',
    async () => {
      await other.create('/app');
      await other.create('/app/setting', Buffer.from('{"size":1}'));
      await line('app').waitFor();
      await page.getByRole('tree').focus();
      for (const key of ['Home', 'ArrowDown', 'ArrowRight']) await page.keyboard.press(key);
      await line('setting').waitFor();
      for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key);
      await value().getByText('"size": 1').waitFor();
      await other.setData('/app/setting', Buffer.from('{"size":2}'));
      await value().getByText('"size": 2').waitFor();
      await other.create('/app/made');
      await line('made').waitFor();
      await other.delete('/app/made');
      await line('made').waitFor({ state: 'detached' });
    },
    minutes,
  );

  test(
    'a conflicting edit writes nothing until the user chooses a version',
    async () => {
      await other.create('/edited', Buffer.from('first'));
      await open('/edited');
      await page.getByRole('button', { name: 'Edit' }).click();
      await editor().fill('mine');
      // The unsaved edit survives navigating to another znode.
      await open('/');
      await page.getByRole('heading', { name: '/', exact: true }).waitFor();
      await open('/edited');
      expect(await editor().textContent()).toBe('mine');
      await other.setData('/edited', Buffer.from('theirs'));
      await page.getByRole('button', { name: 'Save' }).click();
      await page.getByRole('region', { name: 'Their version' }).getByText('theirs', { exact: true }).waitFor();
      await page.getByRole('region', { name: 'Your version' }).getByText('mine').waitFor();
      expect((await other.getData('/edited')).data.toString()).toBe('theirs');
      await page.getByRole('button', { name: 'Overwrite with yours' }).click();
      await value().getByText('mine').waitFor();
      await other.sync();
      expect((await other.getData('/edited')).data.toString()).toBe('mine');
    },
    minutes,
  );

  test(
    'detects a conflict if the edited znode was deleted and recreated',
    async () => {
      await other.create('/remade', Buffer.from('first'));
      await open('/remade');
      await page.getByRole('button', { name: 'Edit' }).click();
      await editor().fill('mine');
      await other.delete('/remade');
      // The recreated znode has version 0, like the deleted znode, so a version check alone would not detect the conflict.
      await other.create('/remade', Buffer.from('theirs'));
      await page.getByRole('button', { name: 'Save' }).click();
      await page.getByRole('region', { name: 'Their version' }).getByText('theirs', { exact: true }).waitFor();
      await page.getByText('Another client deleted and recreated this znode').waitFor();
      expect((await other.getData('/remade')).data.toString()).toBe('theirs');
      // After the znode is deleted, the unsaved edit can still be viewed and discarded.
      await other.delete('/remade');
      await open('/');
      await page.getByRole('heading', { name: '/', exact: true }).waitFor();
      await open('/remade');
      await page.getByRole('region', { name: 'Unsaved changes' }).getByText('mine').waitFor();
      await page.getByRole('button', { name: 'Discard' }).click();
      await page.getByRole('region', { name: 'Unsaved changes' }).waitFor({ state: 'detached' });
    },
    minutes,
  );

  test(
    'a double click creates only one znode',
    async () => {
      await other.create('/numbered');
      await open('/numbered');
      await page.getByRole('button', { name: 'New child' }).click();
      await page.getByLabel('Sequential').check();
      await page.getByRole('button', { name: 'Create' }).dblclick();
      await page.getByRole('heading', { name: '0000000000' }).waitFor();
      await other.sync();
      expect((await other.getChildren('/numbered')).children).toEqual(['0000000000']);
    },
    minutes,
  );

  test(
    'creates a znode, and deletes a subtree after a confirmation that lists its children',
    async () => {
      await other.create('/parent');
      await open('/parent');
      for (const name of ['one', 'two']) {
        await page.getByRole('button', { name: 'New child' }).click();
        await page.getByRole('dialog').getByLabel('Name').fill(name);
        await editor().fill(`data of ${name}`);
        await page.getByRole('button', { name: 'Create' }).click();
        await value().getByText(`data of ${name}`).waitFor();
        await open('/parent');
      }
      await page.getByRole('button', { name: 'Delete' }).click();
      await page.getByRole('dialog').getByText('one, two').waitFor();
      await page.getByRole('button', { name: 'Delete 3 znodes' }).click();
      await line('parent').waitFor({ state: 'detached' });
      await other.sync();
      await expect(other.exists('/parent')).rejects.toThrow('NONODE');
    },
    minutes,
  );

  test(
    'renders markup in names and data as plain text',
    async () => {
      const markup = '<img src=x onerror=alert(1)>';
      const data = '<script>alert(1)</script>';
      await other.create(`/${markup}`, Buffer.from(data));
      await line(markup).click();
      await value().getByText(data).waitFor();
      await page.getByRole('heading', { name: markup }).waitFor();
      expect(await page.evaluate('document.images.length + document.body.querySelectorAll("script").length')).toBe(0);
    },
    minutes,
  );

  test(
    'search finds a name at any depth and opens it in the tree',
    async () => {
      await other.create('/deep/down/here/needle', Buffer.from('found'), { parents: true });
      await line('deep').waitFor();
      await page.keyboard.press('/');
      await page.keyboard.type('NEEDLE');
      await page.getByRole('link', { name: '/deep/down/here/needle' }).click();
      await value().getByText('found').waitFor();
      await line('needle').waitFor();
    },
    minutes,
  );

  test(
    'deletes a subtree in several writes if it is too large for one',
    async () => {
      await other.create('/large');
      for (const name of ['one', 'two']) await createChildren(other, `/large/${name}`, 6_000);
      await open('/large');
      await page.getByRole('button', { name: 'Delete' }).click();
      await page.getByRole('button', { name: 'Delete 12,003 znodes' }).click();
      await line('large').waitFor({ state: 'detached' });
      await other.sync();
      await expect(other.exists('/large')).rejects.toThrow('NONODE');
    },
    minutes,
  );

  const fixture: TreeFixture = {
    get page() {
      return page;
    },
    get client() {
      return client;
    },
    grove: (...args) => promisify(execFile)(process.execPath, [cli, '--endpoints', cluster.endpoint(3), ...superuser.args, ...args]),
    restartConsole: async () => (grove = await grove.restart()).url,
    open,
    createChildren: (parent, count) => createChildren(other, parent, count),
  };
  for (const cases of [editorCases, formCases, deleteCases, browsingCases, aclCases, transferCases]) cases(fixture);

  test(
    'fails over to another replica and shows a notice',
    async () => {
      await other.create('/followed', Buffer.from('before'));
      await open('/followed');
      await value().getByText('before').waitFor();
      const status = page.getByRole('status').first();
      const used = (await status.textContent()) ?? '';
      const id = cluster.ids.find((each) => cluster.endpoint(each) === used) ?? 0;
      await cluster.kill(id);
      await status.getByText(`Failed over from ${used}`).waitFor();
      const writer = id === 3 ? new UnaryClient(cluster.endpoint(1)) : other;
      await until('a write', 20_000, () => writer.setData('/followed', Buffer.from('after')));
      await value().getByText('after').waitFor();
      if (writer !== other) writer.close();
      cluster.startReplica(id);
      await cluster.waitReady();
    },
    minutes,
  );
});
