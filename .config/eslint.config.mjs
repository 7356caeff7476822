/**
 * Lint rules: strict types, and no I/O, clock or randomness in the packages that the simulator runs ("pure" packages). Oxlint runs the
 * rules that need type information (oxlint.json), and Oxfmt handles formatting.
 */
import { createRequire } from 'node:module';
import js from '@eslint/js';
import tseslint from 'typescript-eslint';
import currentLanguage from './eslint-current-language.mjs';
import fastApi from './eslint-fast-api.mjs';
import fileName from './eslint-file-name.mjs';

const { purePackages, pureClientFiles, impureGlobals } = createRequire(import.meta.url)('./pure-code.cjs');

/** `npm run test:quick` names a project that has only the changed files. */
const tsconfig = process.env.GROVE_LINT_TSCONFIG ?? 'tsconfig.json';

export default tseslint.config(
  { ignores: ['**/node_modules/**', '**/dist/**', '.grove/**', 'coverage/**', 'packages/wire/src/generated/**'] },
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    plugins: { grove: { rules: { 'file-name': fileName, 'fast-api': fastApi, 'current-language': currentLanguage } } },
    rules: { 'grove/file-name': 'error' },
  },
  js.configs.recommended,
  {
    files: ['**/*.ts', '**/*.tsx'],
    extends: [tseslint.configs.strict],
    languageOptions: { parserOptions: { project: [tsconfig], tsconfigRootDir: `${import.meta.dirname}/..` } },
    rules: {
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      'grove/current-language': 'error',
      'no-duplicate-imports': 'error',
      '@typescript-eslint/no-non-null-assertion': 'error',
      '@typescript-eslint/no-explicit-any': 'error',
      // Oxlint lacks these two rules.
      '@typescript-eslint/no-unsafe-in': 'error',
      '@typescript-eslint/no-unused-destructure-type-properties': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      // The rule forbids `Promise.withResolvers<void>()`.
      '@typescript-eslint/no-invalid-void-type': 'off',
      // Signatures state their types, even if these can be inferred.
      '@typescript-eslint/no-unnecessary-type-annotations': 'off',
      // Empty functions are used as no-op implementations of interfaces.
      '@typescript-eslint/no-empty-function': 'off',
      // Path validation uses regular expressions that match control characters.
      'no-control-regex': 'off',
      // Loops over bytes and typed arrays need their index.
      '@typescript-eslint/prefer-for-of': 'off',
      eqeqeq: 'error',
      'no-console': 'off',
    },
  },
  {
    files: ['packages/console/page/**'],
    languageOptions: { parserOptions: { project: ['packages/console/page/tsconfig.json'] } },
  },
  {
    // The oldest supported browsers lack these features, and the recorded programs of a release do not change.
    files: ['packages/{console/page,diagnosis,subtree}/**', 'test/compat/*[0-9]*/**'],
    rules: { 'grove/current-language': 'off' },
  },
  {
    files: [...purePackages.map((name) => `packages/${name}/src/**/*.ts`), pureClientFiles],
    ignores: ['**/*.test.ts'],
    rules: {
      'no-restricted-globals': ['error', ...Object.entries(impureGlobals).map(([name, message]) => ({ name, message }))],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Use the injected random source.' },
        { object: 'globalThis', message: 'Code that the simulator runs must receive its dependencies as parameters.' },
      ],
      'no-restricted-syntax': [
        'error',
        {
          selector: 'AwaitExpression',
          message: 'Code that the simulator runs must be synchronous, so that the simulator controls the order of events.',
        },
      ],
    },
  },
  {
    // The packages of the client library, which runs in a process whose V8 flags Grove does not set.
    files: ['packages/{typescript,access-policy,local-cluster,http2,platform,wire}/src/**/*.ts', 'packages/recipes/src/lock-rules/*.ts'],
    ignores: ['**/*.test.ts', '**/testing/**', '**/gssapi/**'],
    rules: { 'grove/fast-api': 'error' },
  },
  {
    rules: {
      'no-restricted-imports': [
        'error',
        { patterns: [{ regex: '^[./]+(packages/|services/)?[\\w-]+/src(/|$)', message: 'Import the package by its name.' }] },
      ],
    },
  },
  {
    files: ['{packages,services}/**/*.{ts,tsx}'],
    ignores: ['**/*.test.ts', '**/*.testkit.ts', '**/testing/**'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        { patterns: [{ regex: '^@grove/[^/]+/(internal|testing)/', message: "Add the module to its package's exports." }] },
      ],
    },
  },
  {
    // This package awaits only its connection, so the simulator controls the order of events by the order of its responses.
    files: ['packages/subtree/src/**/*.ts'],
    rules: { 'no-restricted-syntax': 'off' },
  },
  {
    files: ['**/*.test.ts', 'test/**/*.ts'],
    rules: {
      'no-restricted-properties': [
        'error',
        ...['test', 'it', 'describe'].map((object) => ({ object, property: 'only', message: 'It skips the other tests.' })),
      ],
    },
  },
  {
    files: ['**/*.mjs', '**/*.cjs'],
    languageOptions: { globals: Object.fromEntries(Object.getOwnPropertyNames(globalThis).map((name) => [name, 'readonly'])) },
    rules: { eqeqeq: 'error' },
  },
  {
    files: ['**/*.cjs'],
    languageOptions: {
      sourceType: 'commonjs',
      globals: { require: 'readonly', module: 'writable', exports: 'writable', __dirname: 'readonly', __filename: 'readonly' },
    },
  },
);
