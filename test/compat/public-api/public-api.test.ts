import { readFileSync } from 'node:fs';
import { repositoryRoot } from '../../cluster/repository';
import { LANGUAGES, listApi } from '../languages';
import { LATEST_COMMIT, recordedFile } from '../release';
import { TypeScriptApi } from './typescript-api';

jest.setTimeout(300_000);

/** The members that were removed on purpose. Each has an upgrade step in docs/releases.md. */
const REMOVED: readonly RegExp[] = [];

function recordedApi(language: string): string[] {
  return readFileSync(recordedFile(LATEST_COMMIT, `api-${language}.txt`), 'utf8')
    .trimEnd()
    .split('\n')
    .filter((member) => !REMOVED.some((pattern) => pattern.test(member)));
}

describe('the TypeScript packages', () => {
  let api: TypeScriptApi;
  beforeAll(() => {
    api = new TypeScriptApi(repositoryRoot);
  });

  test('have every member that the latest release documented', () => {
    expect(recordedApi('typescript').filter((member) => !api.has(member))).toEqual([]);
  });

  test.each([
    ['an unknown export', 'value disconnect'],
    ['an unknown method', 'type GroveClient .shout'],
    ['a private property', 'type Recipes .sessions'],
    ['an internal method', 'type GroveClient .execute'],
    ['an internal export', 'value SessionCore'],
    ['the value of a class that is exported only as a type', 'value Queue'],
    ['an unknown option', 'type GroveClient .create (2) .eternal'],
    ['an unknown string of a union', 'type SessionState ="ASLEEP"'],
  ])('do not appear to have %s', (_, member) => {
    expect(api.has(member)).toBe(false);
  });
});

for (const language of LANGUAGES) {
  const missing = language.missing();
  (missing === null ? describe : describe.skip)(`the ${language.name} client${missing === null ? '' : ` (${missing})`}`, () => {
    let members: ReadonlySet<string>;
    beforeAll(async () => {
      members = new Set(await listApi(language, repositoryRoot));
    });

    test('has every member that the latest release documented', () => {
      expect(recordedApi(language.name).filter((member) => !members.has(member))).toEqual([]);
    });
  });
}
