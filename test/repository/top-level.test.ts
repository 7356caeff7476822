import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryFiles } from './repository-files';

const root = join(__dirname, '..', '..');

/** The files and directories allowed in the repository root. Keep this list short. */
const agreed = [
  'LICENSE',
  'README.md',
  'deploy',
  'docs',
  'package-lock.json',
  'package.json',
  'packages',
  'proto',
  'services',
  'test',
  'tsconfig.json',
];
const agreedDotfiles = ['.ci', '.config', '.dockerignore', '.editorconfig', '.gitattributes', '.github', '.gitignore', '.npmrc'];

const files = repositoryFiles();

(files.length > 0 ? describe : describe.skip)('the repository layout (needs git)', () => {
  const topLevel = [...new Set(files.map((file) => file.split('/')[0] ?? ''))].sort();

  it('has exactly the allowed top-level entries', () => {
    expect(topLevel.filter((name) => !name.startsWith('.'))).toEqual(agreed);
  });

  it('has only the allowed dotfiles', () => {
    expect(topLevel.filter((name) => name.startsWith('.') && !agreedDotfiles.includes(name))).toEqual([]);
  });

  it('uses specific, kebab-case file names', () => {
    const namesRequiredByTools =
      /(^|\/)(README|DESIGN|SECURITY|LICENSE|Dockerfile|Cargo\.(toml|lock)|Chart\.yaml|NOTES\.txt|cert-manager\/|META-INF\/|\.[a-z]+)|\.java$/;
    const emptyWords = /(^|[/.-])(utils?|helpers?|manager|common|misc|shared)([/.-]|$)/;
    const violations = files.filter((file) => !namesRequiredByTools.test(file) && (/[A-Z]/.test(file) || emptyWords.test(file)));
    expect(violations).toEqual([]);
  });

  it('includes the full license text', () => {
    const licence = readFileSync(join(root, 'LICENSE'), 'utf8');
    expect(licence).toContain('Apache License');
    expect(licence).toContain('END OF TERMS AND CONDITIONS');
    expect(licence).toContain('APPENDIX: How to apply the Apache License to your work.');
  });
});

test('the image tag in kustomization.yaml is the version in package.json', () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  expect(/newTag: (\S+)/.exec(readFileSync(join(root, 'deploy/kubernetes/kustomization.yaml'), 'utf8'))?.[1]).toBe(version);
});
