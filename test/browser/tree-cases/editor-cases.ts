import { gzipSync } from 'node:zlib';
import { button, caseTimeoutMs, dataOf, markup, type TreeFixture } from './tree-fixture';

export function editorCases(fixture: TreeFixture): void {
  const editor = () => fixture.page.getByRole('textbox', { name: 'Data' });
  const value = () => fixture.page.getByRole('region', { name: 'Value' });
  const edit = async (path: string, data: string | Buffer): Promise<void> => {
    await fixture.client.create(path, Buffer.from(data));
    await fixture.open(path);
    await button(fixture.page, 'Edit').click();
    await editor().waitFor();
  };

  test(
    'edits JSON as it is displayed, marks an error, and saves it in its stored layout',
    async () => {
      const { page, client } = fixture;
      const json = `{"big":12345678901234567890,"html":"${markup}\u202e","n":1}`;
      await edit('/json', json);
      expect(await editor().locator('.cm-line').allTextContents()).toEqual([
        '{',
        '  "big": 12345678901234567890,',
        `  "html": "${markup}\\u202e",`,
        '  "n": 1',
        '}',
      ]);
      // The keys are also shortcuts of the page.
      for (const key of ['Control+End', 'ArrowUp', 'End', '2', 'n', 'Control+Enter']) await page.keyboard.press(key);
      await page.getByText('Invalid JSON at line 4, column 10').waitFor();
      await button(page, 'Save anyway').waitFor();
      expect(await page.locator('.cm-lintRange-error').textContent()).toBe('n');
      await button(page, 'line 4, column 10').click();
      for (const key of ['Delete', 'Control+Enter']) await page.keyboard.press(key);
      await value().getByText('"n": 12').waitFor();
      expect((await dataOf(client, '/json')).toString()).toBe(json.replace('"n":1', '"n":12'));
    },
    caseTimeoutMs,
  );

  test(
    'saving without an edit writes nothing',
    async () => {
      await edit('/packed', gzipSync('a=1\r\nb=2\r\n', { level: 1 }));
      await fixture.page.getByText('Saved with CRLF line endings. Compressed with gzip again when saved.').waitFor();
      await button(fixture.page, 'Save').click();
      await value().waitFor();
      await fixture.client.sync();
      expect(await fixture.client.exists('/packed')).toMatchObject({ version: 0 });
    },
    caseTimeoutMs,
  );

  test(
    'Tab and Escape leave the editor without losing the edit',
    async () => {
      const { page } = fixture;
      await edit('/keys', 'a: 1');
      await page.keyboard.type('b');
      await page.keyboard.press('Tab');
      await page.getByLabel('Syntax').and(page.locator(':focus')).waitFor();
      expect(await page.getByLabel('Syntax').inputValue()).toBe('yaml');
      for (const key of ['Shift+Tab', 'Escape']) await page.keyboard.press(key);
      await button(page, 'Cancel').and(page.locator(':focus')).waitFor();
      expect(await editor().textContent()).toBe('ba: 1');
      await page.keyboard.press('Enter');
      await value().getByText('a: 1', { exact: true }).waitFor();
    },
    caseTimeoutMs,
  );

  test(
    'reports that the editor could not be loaded, and offers a text area',
    async () => {
      const { page } = fixture;
      await page.route('**/code-mirror-*.js', (route) => route.abort());
      await page.reload();
      await edit('/fallback', 'one');
      await page.getByRole('alert').getByText('Could not load the code editor').waitFor();
      await editor().fill('two');
      await button(page, 'Save').click();
      await value().getByText('two').waitFor();
    },
    caseTimeoutMs,
  );
}
