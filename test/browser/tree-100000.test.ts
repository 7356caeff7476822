import { connect, type GroveClient } from '@grove/typescript';
import type { Browser, Page } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { describeInBrowser, startBrowser } from './chromium';
import { RunningConsole } from './running-console';
import { expectPaging } from './tree-cases/browsing-cases';
import { createChildren, openConsolePage, openPath } from './tree-cases/tree-fixture';

const COUNT = 100_000;

jest.setTimeout(240_000);

describeInBrowser('the console with 100,000 children', () => {
  let cluster: GroveCluster;
  let grove: RunningConsole;
  let browser: Browser;
  let client: GroveClient;
  let page: Page;
  let faults: string[];

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'browser-100000' });
    client = await connect({ endpoints: cluster.endpoints() });
    const writer = new UnaryClient(cluster.endpoint(3));
    await createChildren(writer, '/many', COUNT).finally(() => writer.close());
    grove = await RunningConsole.start(cluster.endpoints());
    browser = await startBrowser();
  });
  afterAll(async () => {
    await browser.close();
    await grove.stop();
    await client.close(0);
    await cluster.close();
  });

  beforeEach(async () => ({ page, faults } = await openConsolePage(browser, grove.url)));
  afterEach(async () => {
    await page.close();
    expect(faults).toEqual([]);
  });

  test('expands them and renders only the visible rows', async () => {
    const line = (name: string) => page.getByRole('treeitem').filter({ has: page.getByText(name, { exact: true }) });
    await line('many').locator('.twist').click();
    await line('n000000').waitFor();
    await page.getByRole('tree').focus();
    await until('the last line', 20_000, async () => {
      await page.keyboard.press('End');
      return (await page.getByRole('treeitem').last().textContent())?.includes('zookeeper');
    });
    expect(await page.getByRole('treeitem').count()).toBeLessThan(100);
  });

  test('pages, sorts and filters them', () => expectPaging({ page, client, open: (path) => openPath(page, path) }, '/many', COUNT));
});
