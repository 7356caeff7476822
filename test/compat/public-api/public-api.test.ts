import { readFileSync } from 'node:fs';
import { repositoryRoot } from '../../cluster/repository';
import { LANGUAGES, listApi } from '../languages';
import { recordedFile, RELEASES, RELEASES_FROM_LEVEL_4 } from '../release';
import { TypeScriptApi } from './typescript-api';

jest.setTimeout(300_000);

function recordedApi(commit: string, language: string): string[] {
  return readFileSync(recordedFile(commit, `api-${language}.txt`), 'utf8')
    .trimEnd()
    .split('\n');
}

describe('the TypeScript packages', () => {
  let api: TypeScriptApi;
  beforeAll(() => {
    api = new TypeScriptApi(repositoryRoot);
  });

  test.each(RELEASES)('have every member that release $commit exported', ({ commit }) => {
    expect(recordedApi(commit, 'typescript').filter((member) => !api.has(member))).toEqual([]);
  });

  test.each([
    ['an unknown export', 'value disconnect'],
    ['an unknown method', 'type Sessions .shout'],
    ['a private method', 'type Sessions .renew'],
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

    test.each(RELEASES_FROM_LEVEL_4)('has every member that release $commit exported', ({ commit }) => {
      expect(recordedApi(commit, language.name).filter((member) => !members.has(member))).toEqual([]);
    });
  });
}
