import { until } from '../../cluster/until';
import { button, caseTimeoutMs, holdCalls, markup, type TreeFixture } from './tree-fixture';

type Browsing = Pick<TreeFixture, 'page' | 'client' | 'open'>;

function childrenTable(fixture: Browsing) {
  const table = () => fixture.page.locator('table[aria-label=Children]');
  const names = () => table().locator('td:first-child').allTextContents();
  const expectFirst = (name: string) => until(`${name} to be first`, 50_000, async () => (await names())[0] === name);
  const openChildren = async (path: string): Promise<void> => {
    await fixture.open(path);
    await fixture.page.getByRole('tab', { name: 'Children' }).click();
    await table().waitFor({ timeout: 50_000 });
  };
  return { table, names, expectFirst, openChildren };
}

/** Pages, sorts and filters the znodes that `createChildren` has created. */
export async function expectPaging(fixture: Browsing, parent: string, count: number): Promise<void> {
  const { page, client } = fixture;
  const { table, names, expectFirst, openChildren } = childrenTable(fixture);
  await client.setData(`${parent}/n001234`, Buffer.from('largest'));
  await openChildren(parent);
  expect(await names()).toHaveLength(100);
  await button(page, 'Last page').click();
  await expectFirst(`n${String(count - 100).padStart(6, '0')}`);
  await button(table(), 'Size').click();
  await expectFirst('n001234');
  await page.getByLabel('Filter children by name').fill('N002999');
  await expectFirst('n002999');
}

export function browsingCases(fixture: TreeFixture): void {
  const { table, names, expectFirst, openChildren } = childrenTable(fixture);

  test(
    'selects tabs with the keyboard, also for a znode that does not exist',
    async () => {
      const { page } = fixture;
      await fixture.open('/absent');
      await page.getByText('This znode does not exist.').waitFor();
      await page.getByRole('tab', { name: 'Data' }).focus();
      for (const [key, name] of [
        ['ArrowRight', 'Children'],
        ['End', 'History'],
        ['ArrowRight', 'Data'],
      ] as const) {
        await page.keyboard.press(key);
        await page.getByRole('tabpanel', { name }).waitFor();
        await page.getByRole('tab', { name, selected: true }).and(page.locator(':focus')).waitFor();
      }
    },
    caseTimeoutMs,
  );

  test(
    'lists children in the natural order of the tree, sorts them, and follows changes',
    async () => {
      const { page, client } = fixture;
      await client.create('/items', Buffer.alloc(0));
      for (const [name, size] of [
        ['item-10', 3],
        ['item-2', 1],
        [markup, 2],
      ] as const)
        await client.create(`/items/${name}`, Buffer.alloc(size));
      await fixture.open('/items/item-2');
      await page.getByRole('treeitem', { name: 'item-10' }).waitFor();
      await openChildren('/items');
      expect(await names()).toEqual([markup, 'item-2', 'item-10']);
      expect(await page.getByRole('treeitem', { level: 3 }).locator('.name').allTextContents()).toEqual(await names());
      await button(table(), 'Size').click();
      await expectFirst('item-10');
      await client.create('/items/owned', Buffer.alloc(9), { ephemeral: true });
      await expectFirst('owned');
      await table()
        .getByRole('link', { name: `session ${client.sessionId}` })
        .waitFor();
    },
    caseTimeoutMs,
  );

  test(
    'pages, sorts and filters 3,000 children',
    async () => {
      await fixture.createChildren('/paged-3000', 3_000);
      await expectPaging(fixture, '/paged-3000', 3_000);
    },
    caseTimeoutMs,
  );

  test(
    'a link scrolls the tree to its znode, also while the tree is loading',
    async () => {
      const { page } = fixture;
      await fixture.createChildren('/far', 1_000);
      const tree = page.getByRole('tree');
      const expectInView = (name: string) =>
        until(`${name} to be in view`, 20_000, async () => {
          const row = await page.getByRole('treeitem', { name, selected: true }).boundingBox();
          const frame = await tree.boundingBox();
          return row !== null && frame !== null && row.y >= frame.y && row.y + row.height <= frame.y + frame.height;
        });
      await fixture.open('/far/n000700');
      await expectInView('n000700');
      await page.reload();
      await expectInView('n000700');
      // After the user has scrolled away, a change to the tree does not scroll back.
      await tree.hover();
      await page.mouse.wheel(0, -100_000);
      await fixture.client.create('/a-new-row', Buffer.alloc(0));
      await page.getByRole('treeitem', { name: 'a-new-row' }).waitFor();
      await page.setViewportSize({ width: 400, height: 700 });
      await fixture.open('/far/n000300');
      await page.getByRole('link', { name: '← Tree' }).click();
      await page.getByRole('treeitem', { name: 'n000300' }).waitFor();
    },
    caseTimeoutMs,
  );

  test(
    'a link stays in view if the tree shrinks while it is reloaded',
    async () => {
      const { page } = fixture;
      await fixture.createChildren('/reloaded', 1_000);
      await fixture.open('/reloaded/n000700');
      const row = page.getByRole('treeitem', { name: 'n000700', selected: true });
      // The tree is reloaded when its watch starts.
      const startWatch = await holdCalls(page, 'Watch');
      await page.reload();
      await row.waitFor();
      const listChildren = await holdCalls(page, 'GetChildren');
      // Without animation frames, the tree is rendered only because the viewport changes.
      await page.evaluate('frames_ = []; request_ = requestAnimationFrame; void (requestAnimationFrame = (run) => frames_.push(run))');
      const reloading = page.waitForRequest('**/GetChildren');
      startWatch();
      await reloading;
      await page.evaluate(`scrolled_ = new Promise((resolve) => addEventListener('scroll', resolve, true)); undefined`);
      await page.setViewportSize({ width: 1_280, height: 760 });
      await page.evaluate('scrolled_.then(() => { requestAnimationFrame = request_; for (const run of frames_) run(); })');
      listChildren();
      await row.waitFor();
    },
    caseTimeoutMs,
  );

  test(
    'escapes a right-to-left override wherever a name or an identity is shown',
    async () => {
      const { page, client } = fixture;
      const acl = [
        { rights: 31, identity: { scheme: 'world', id: 'anyone' } },
        { rights: 1, identity: { scheme: 'x509', id: 'CN=\u202eeve' } },
      ];
      await client.create('/rlo\u202etxt/child\u202e', Buffer.from('\u202e'), { parents: true, acl });
      const expectEscaped = async (text: string): Promise<void> => {
        await page.getByText(text).last().waitFor();
        expect(await page.evaluate('document.body.innerHTML.replace(/ value="[^"]*"/g, "")')).not.toContain('\u202e');
      };
      await fixture.open('/rlo\u202etxt/child\u202e');
      await page.getByRole('region', { name: 'Value' }).waitFor();
      await expectEscaped(String.raw`child\u202e`);
      await openChildren('/rlo\u202etxt');
      await expectEscaped(String.raw`child\u202e`);
      await page.getByRole('tab', { name: 'ACL' }).click();
      await expectEscaped(String.raw`CN=\u202eeve`);
      for (const [action, text] of [
        ['New child', 'New child of'],
        ['Delete', 'This also deletes'],
        ['Copy', 'invisible characters'],
      ] as const) {
        await button(page, action).click();
        await expectEscaped(text);
        await button(page, 'Cancel').click();
      }
      await page.getByLabel('Search znodes').fill('/rlo');
      await expectEscaped(String.raw`/rlo\u202etxt/child\u202e`);
    },
    caseTimeoutMs,
  );
}
