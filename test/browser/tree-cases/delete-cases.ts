import { button, caseTimeoutMs, holdCalls, type TreeFixture } from './tree-fixture';

export function deleteCases(fixture: TreeFixture): void {
  const dialog = () => fixture.page.getByRole('dialog');
  const confirm = () => dialog().getByRole('button', { name: /^Delete \d+ znodes/ });
  const start = async (root: string): Promise<void> => {
    for (const name of ['a/deep', 'b']) await fixture.client.create(`${root}/${name}`, '', { parents: true });
    await fixture.open(root);
    await fixture.page.getByRole('heading', { name: root }).waitFor();
    await button(fixture.page, 'Delete').click();
    await confirm().waitFor();
  };
  const exists = async (path: string): Promise<boolean> => (await fixture.client.exists(path, { consistency: 'linearizable' })) !== null;

  test.each([
    ['changed', 'before', 'a/deep'],
    ['replaced', 'before', 'c'],
    ['changed', 'after', 'a/deep'],
    ['replaced', 'after', 'c'],
  ])(
    'delete asks again if a znode is %s %s the confirmation',
    async (change, moment, name) => {
      const { page, client } = fixture;
      const root = `/${change}-${moment}`;
      await start(root);
      const release = await holdCalls(page, 'Multi');
      if (moment === 'after') await Promise.all([page.waitForRequest('**/Multi'), confirm().click()]);
      await client.put(`${root}/${name}`, 'new');
      if (change === 'replaced') await client.delete(`${root}/b`);
      release();
      if (moment === 'before') await confirm().click();
      await dialog().getByRole('listitem').getByText(`${root}/${name}`).waitFor();
      expect([await exists(`${root}/${name}`), await exists(`${root}/a/deep`)]).toEqual([true, true]);
      await confirm().click();
      await dialog().waitFor({ state: 'detached' });
      expect(await exists(root)).toBe(false);
    },
    caseTimeoutMs,
  );

  test(
    'a stopped delete reports what it has deleted',
    async () => {
      const { page, client } = fixture;
      await start('/stopped');
      await page.route('**/GetServerInfo', (route) => route.fulfill({ json: { maxMultiParts: 2, maxFrameBytes: 4_096 } }));
      const release = await holdCalls(page, 'Multi');
      await Promise.all([page.waitForRequest('**/Multi'), confirm().click()]);
      await button(dialog(), 'Stop').click();
      release();
      await dialog().getByText('The deletion is incomplete: 2 already deleted.').waitFor();
      await client.sync();
      expect((await client.getChildren('/stopped')).children).toEqual(['a']);
      await button(dialog(), 'Delete 2 znodes').click();
      await dialog().waitFor({ state: 'detached' });
      expect(await exists('/stopped')).toBe(false);
    },
    caseTimeoutMs,
  );
}
