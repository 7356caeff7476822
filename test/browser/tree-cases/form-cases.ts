import type { Locator } from 'playwright-core';
import { button, caseTimeoutMs, dataOf, holdCalls, type TreeFixture } from './tree-fixture';

/** What all forms and dialogs have in common: they keep the user's input and focus, and report the outcome of a write. */
export function formCases(fixture: TreeFixture): void {
  const dialog = () => fixture.page.getByRole('dialog').first();
  const editor = () => fixture.page.getByRole('textbox', { name: 'Data' });
  const hasFocus = (element: Locator) => element.and(fixture.page.locator(':focus')).waitFor();
  const start = async (path: string, action: string): Promise<void> => {
    const { page, client } = fixture;
    await client.create(path, 'old');
    await fixture.open(path);
    await page.getByRole('heading', { name: path }).waitFor();
    if (action === 'Edit ACL') await page.getByRole('tab', { name: 'ACL' }).click();
    await button(page, action).click();
  };
  /** Lets the next call of an RPC take effect, and drops its response. */
  const loseResponse = (method: string) =>
    fixture.page.route(`**/${method}`, (route) => route.fetch().then(() => route.abort()), { times: 1 });

  test(
    'keeps text that is typed during a save',
    async () => {
      const { page, client } = fixture;
      await start('/slow', 'Edit');
      await editor().fill('one');
      const release = await holdCalls(page, 'Multi');
      await Promise.all([page.waitForRequest('**/Multi'), page.keyboard.press('Control+Enter')]);
      await page.keyboard.type(' two');
      release();
      await page.getByText('Saved, except for what you typed during the save.').waitFor();
      expect((await dataOf(client, '/slow')).toString()).toBe('one');
      await button(page, 'Save').click();
      await page.getByRole('region', { name: 'Value' }).getByText('one two').waitFor();
    },
    caseTimeoutMs,
  );

  test.each([
    ['New child', 'Name'],
    ['Copy', 'Destination path'],
    ['Import', 'Destination path'],
    ['Edit ACL', 'Scheme'],
  ])(
    'the dialog %s asks before it discards input, and returns the focus',
    async (action, label) => {
      const { page } = fixture;
      const path = `/asks-${action.replace(' ', '-')}`;
      await start(path, action);
      const field = dialog().getByLabel(label);
      await field.focus();
      await page.keyboard.type('d');
      const typed = await field.inputValue();
      for (const leave of [() => page.keyboard.press('Escape'), () => page.evaluate('history.back()')]) {
        await leave();
        await hasFocus(button(page, 'Keep editing'));
        await page.keyboard.press('Escape');
        await hasFocus(field);
      }
      expect([await field.inputValue(), new URL(page.url()).hash]).toEqual([typed, `#/tree${path}`]);
      await page.keyboard.press('Escape');
      await button(page, 'Discard').click();
      await hasFocus(button(page, action));
    },
    caseTimeoutMs,
  );

  test.each([
    ['Edit', 'Data'],
    ['New child', 'Name'],
    ['Move', 'Destination path'],
    ['Import', 'Destination path'],
    ['Edit ACL', 'ID'],
  ])(
    '%s keeps its input across a restart of the console, until it is discarded',
    async (action, label) => {
      const { page } = fixture;
      await start(`/restart-${action.replace(' ', '-')}`, action);
      if (action === 'Edit ACL') await button(dialog(), 'Add entry').click();
      const field = page.getByRole('textbox', { name: label }).last();
      await field.fill('typed');
      const url = await fixture.restartConsole();
      await page.getByText('This tab keeps your unsaved input').waitFor();
      await page.goto(url);
      expect(await (action === 'Edit' ? field.textContent() : field.inputValue())).toBe('typed');
      await button(page, 'Cancel').click();
      await fixture.open('/');
      await page.getByRole('heading', { name: '/', exact: true }).waitFor();
      expect(await page.getByRole('navigation', { name: 'Unsaved input' }).count()).toBe(0);
    },
    caseTimeoutMs,
  );

  test(
    'an edit follows its znode through a move',
    async () => {
      const { page, client } = fixture;
      await client.create('/leaving', '');
      await start('/leaving/child', 'Edit');
      await editor().fill('mine');
      await fixture.open('/leaving');
      await page.getByRole('heading', { name: '/leaving', exact: true }).waitFor();
      await button(page, 'Move').click();
      await dialog().getByLabel('Destination path').fill('/arrived');
      for (const name of ['Preview', 'Move 2 znodes', 'Open destination']) await button(dialog(), name).click();
      await page.getByRole('link', { name: 'Edit at /arrived/child' }).click();
      await button(page, 'Save').click();
      await page.getByRole('region', { name: 'Value' }).getByText('mine').waitFor();
      expect((await dataOf(client, '/arrived/child')).toString()).toBe('mine');
      expect(await page.getByRole('navigation', { name: 'Unsaved input' }).count()).toBe(0);
    },
    caseTimeoutMs,
  );

  test(
    'shows the other value while editing continues after a conflict',
    async () => {
      const { page, client } = fixture;
      await start('/merged', 'Edit');
      await editor().fill('mine');
      await client.setData('/merged', 'their value');
      for (const name of ['Save', 'Continue editing']) await button(page, name).click();
      await editor().fill('both');
      await page.getByRole('region', { name: 'Their version' }).getByText('their value').waitFor();
      await button(page, 'Save').click();
      await page.getByRole('region', { name: 'Value' }).getByText('both').waitFor();
    },
    caseTimeoutMs,
  );

  test(
    'a dialog stays open during its write, and keeps the focus if its control is disabled or removed',
    async () => {
      const { page, client } = fixture;
      const release = await holdCalls(page, 'Create');
      await start('/focused', 'New child');
      await client.create('/focused/taken', '');
      const name = dialog().getByLabel('Name');
      await name.fill('taken');
      await page.keyboard.press('Enter');
      await hasFocus(dialog());
      await page.keyboard.press('Escape');
      expect([await button(dialog(), 'Creating …').count(), await page.getByRole('dialog').count()]).toEqual([1, 1]);
      release();
      await dialog().getByText('A znode with this name already exists.').waitFor();
      await hasFocus(name);
      await name.fill('free');
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { name: '/focused/free' }).waitFor();
      await hasFocus(page.getByRole('region', { name: 'Znode', exact: true }));
      await page.getByRole('tab', { name: 'ACL' }).click();
      await button(page, 'Edit ACL').click();
      await button(dialog(), 'Remove').click();
      await hasFocus(dialog());
    },
    caseTimeoutMs,
  );

  test.each([
    ['New child', 'Create', 'Create', { numChildren: 1 }],
    ['Edit', 'Multi', 'Save', { version: 1 }],
    ['Edit ACL', 'SetAcl', 'Save', { aversion: 1 }],
    ['Delete', 'Multi', 'Delete', null],
  ])(
    '%s reports a lost response as an unknown outcome, and a second attempt settles it',
    async (action, method, confirms, stat) => {
      const { page, client } = fixture;
      const path = `/lost-${action.replace(' ', '-')}`;
      await start(path, action);
      if (action === 'New child') await page.getByLabel('Sequential').check();
      if (action === 'Edit') await editor().fill('new');
      if (action === 'Edit ACL') await dialog().getByLabel('Write').uncheck();
      await loseResponse(method);
      const confirm = button(page.locator('form'), confirms);
      await confirm.click();
      await page.getByText('The write may have been applied').waitFor();
      await confirm.click();
      await page.locator('form').waitFor({ state: 'detached' });
      expect(await client.exists(path, { consistency: 'linearizable' })).toEqual(stat && expect.objectContaining(stat));
    },
    caseTimeoutMs,
  );

  test(
    'a write that the browser sends twice takes effect once',
    async () => {
      const { page, client } = fixture;
      await start('/twice', 'Copy');
      await page.route('**/Multi', (route) => route.fetch().then(() => route.continue()));
      await button(dialog(), 'Preview').click();
      await button(dialog(), 'Copy 1 znode').click();
      await dialog().getByText('Copied 1 znode to /twice-copy.').waitFor();
      expect((await dataOf(client, '/twice-copy')).toString()).toBe('old');
    },
    caseTimeoutMs,
  );
}
