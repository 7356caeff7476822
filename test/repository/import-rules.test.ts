import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const root = join(__dirname, '..', '..');

const importFaults: readonly (readonly [fault: string, rule: string, from: string, text: string])[] = [
  ['a pure package that reads files', 'pure-imports-no-node', 'packages/raft/src/vote.ts', "import 'node:fs';"],
  ['a pure package with a socket', 'pure-imports-only-computation', 'packages/engine/src/peer.ts', "import 'library';"],
  ['a client session that reads files', 'pure-imports-no-node', 'packages/typescript/src/session/file.ts', "import 'node:fs';"],
  [
    'the log store that knows the tree',
    'imports-of-packages/storage/',
    'packages/storage/src/log.ts',
    "import '../../tree/src/faultless';",
  ],
  ['consensus that knows the wire format', 'imports-of-packages/raft/', 'packages/raft/src/log.ts', "import '../../wire/src/faultless';"],
  [
    'a package that imports a service',
    'packages-import-no-service',
    'packages/typescript/src/up.ts',
    "import '../../../services/replica/src/faultless';",
  ],
  ['a product that imports a test', 'no-test-in-product', 'services/replica/src/under-test.ts', "import './faultless.test';"],
  [
    'generated types outside wire',
    'generated-code-stays-in-wire',
    'services/replica/src/frame.ts',
    "import '../../../packages/wire/src/generated/proto';",
  ],
  [
    'a client that knows the inside of a replica',
    'imports-of-services/cli/',
    'services/cli/src/inside.ts',
    "import '../../../packages/engine/src/faultless';",
  ],
  [
    'a command with the state machine',
    'imports-of-services/cli/',
    'services/cli/src/tree.ts',
    "import '../../../packages/tree/src/faultless';",
  ],
  [
    'a folder that imports one above it',
    'order-of-packages/engine/log',
    'packages/engine/src/log/upwards.ts',
    "import '../connections/faultless';",
  ],
  [
    'a folder of the tree that imports one above it',
    'order-of-packages/tree/state',
    'packages/tree/src/state/upwards.ts',
    "import '../snapshot/faultless';",
  ],
  [
    'a folder of the replica that imports one above it',
    'order-of-services/replica/disk',
    'services/replica/src/disk/upwards.ts',
    "import '../grpc/faultless';",
  ],
  ['a lifecycle that knows a feature', 'core-imports-no-feature', 'services/replica/src/lifecycle.ts', "import './zookeeper/faultless';"],
  ['a core that knows the list of features', 'core-imports-no-feature', 'services/replica/src/list.ts', "import './features';"],
  [
    "a new core directory that uses a feature's type",
    'core-imports-no-feature',
    'services/replica/src/new/typed.ts',
    "import type { A } from '../zookeeper/faultless'; export type B = A;",
  ],
  [
    "a core that uses a feature's package",
    'core-imports-no-feature-package',
    'services/replica/src/disk/query.ts',
    "import '../../../../packages/history/src/faultless';",
  ],
  [
    'a directory of the CLI that imports one above it',
    'order-of-services/cli/output',
    'services/cli/src/output/upwards.ts',
    "import '../commands/faultless';",
  ],
  [
    'a folder that imports what puts the folders together',
    'order-of-packages/engine/connections',
    'packages/engine/src/connections/upwards.ts',
    "import '../faultless';",
  ],
  [
    'lock rules that know the recipe service',
    'imports-of-packages/recipes/src/lock-rules/',
    'packages/recipes/src/lock-rules/up.ts',
    "import '../faultless';",
  ],
  ['a supervisor that needs a library', 'no-library', 'packages/local-cluster/src/library.ts', "import 'library';"],
  [
    'a console with the inside of a replica',
    'imports-of-packages/console/src/',
    'packages/console/src/reader.ts',
    "import '../../engine/src/faultless';",
  ],
  [
    'a page with the inside of a replica',
    'imports-of-packages/console/page/',
    'packages/console/page/inside.ts',
    "import '../../engine/src/faultless';",
  ],
  [
    'two files that import each other',
    'no-cycles',
    'packages/tree/src/egg.ts',
    "import { hen } from './hen'; export const egg = () => hen;",
  ],
  [
    "two of the console's files that import each other's types",
    'no-cycles-in-console',
    'packages/console/page/egg.ts',
    "import type { Hen } from './hen'; export type Egg = Hen[];",
  ],
  ['an import of nothing', 'no-unresolved', 'packages/tree/src/lost.ts', "import './missing';"],
];

const faultless: Readonly<Record<string, string>> = {
  'packages/wire/src/faultless.ts': 'export const a = 1;',
  'packages/wire/src/generated/proto.ts': 'export const a = 1;',
  'packages/tree/src/faultless.ts': "import '../../wire/src/faultless';",
  'packages/raft/src/faultless.ts': 'export const a = 1;',
  'packages/console/page/hen.ts': "import type { Egg } from './egg'; export type Hen = Egg[];",
  'packages/tree/src/hen.ts': "import { egg } from './egg'; export const hen = () => egg;",
  'packages/engine/src/faultless.ts': "import '../../raft/src/faultless'; import '../../tree/src/faultless';",
  'packages/tree/src/snapshot/faultless.ts': 'export const a = 1;',
  'services/replica/src/version.ts': 'export const a = 1;',
  'services/replica/src/grpc/faultless.ts': "import '../version';",
  'packages/recipes/src/faultless.ts': 'export const a = 1;',
  'node_modules/library/index.js': '',
  'packages/history/src/faultless.ts': 'export type A = 1;',
  'services/replica/src/feature-hooks.ts': 'export const a = 1;',
  'services/replica/src/features.ts': "import './zookeeper/faultless';",
  'services/replica/src/zookeeper/faultless.ts': "import '../feature-hooks'; import '../grpc/faultless'; export type A = 1;",
  'services/replica/src/disk/faultless.ts': "import type { A } from '../../../../packages/history/src/faultless'; export type B = A;",
  'services/cli/src/commands/faultless.ts': 'export const a = 1;',
  'packages/engine/src/ports.ts': 'export const a = 1;',
  'packages/engine/src/log/faultless.ts': "import '../ports';",
  'packages/engine/src/connections/faultless.ts': "import '../log/faultless'; import '../ports';",
  'packages/engine/src/faultless.test.ts': "import 'node:fs'; import './faultless';",
  'services/replica/src/faultless.ts': "import 'node:fs'; import '../../../packages/engine/src/faultless';",
  'services/replica/src/faultless.test.ts': 'export const a = 1;',
};

/** Creates a small repository with these files and returns dependency-cruiser's violations as `rule: file`. */
function importRulesBrokenBy(files: Readonly<Record<string, string>>): readonly string[] {
  const directory = mkdtempSync(join(tmpdir(), 'grove-import-rules-'));
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), `${text}\n`);
    }
    writeFileSync(join(directory, 'package.json'), '{ "dependencies": { "library": "1.0.0" } }');
    const { stdout } = spawnSync(
      process.execPath,
      [
        join(root, 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs'),
        ...['--config', join(root, '.config/dependency-cruiser.cjs')],
        ...['--output-type', 'json', 'packages', 'services'],
      ],
      { cwd: directory, encoding: 'utf8', maxBuffer: 1 << 26 },
    );
    const { summary } = JSON.parse(stdout) as { summary: { violations: { from: string; rule: { name: string } }[] } };
    return summary.violations.map((violation) => `${violation.rule.name}: ${violation.from}`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

describe('the import rules', () => {
  const broken = importRulesBrokenBy({ ...faultless, ...Object.fromEntries(importFaults.map(([, , from, text]) => [from, text])) });

  it.each(importFaults)('detect %s', (_fault, rule, from) => {
    expect(broken).toContain(`${rule}: ${from}`);
  });

  it('accept valid code', () => {
    expect(broken.filter((violation) => /faultless|features[.]ts/.test(violation))).toEqual([]);
  });
});

const lintFaults: readonly (readonly [fault: string, rule: string, path: string, text: string])[] = [
  ['a clock', 'no-restricted-globals', 'packages/raft/src/planted.ts', 'export const now = (): number => Date.now();'],
  [
    'a timer',
    'no-restricted-globals',
    'packages/engine/src/planted.ts',
    'export const later = (f: () => void): unknown => setTimeout(f, 1);',
  ],
  ['a Buffer', 'no-restricted-globals', 'packages/wire/src/planted.ts', 'export const b = Buffer.alloc(1);'],
  [
    'a clock in the client session',
    'no-restricted-globals',
    'packages/typescript/src/session/planted.ts',
    'export const now = (): number => performance.now();',
  ],
  ['chance', 'no-restricted-properties', 'packages/tree/src/planted.ts', 'export const r = (): number => Math.random();'],
  ['a way around', 'no-restricted-properties', 'packages/storage/src/planted.ts', 'export const p = globalThis.process;'],
  [
    'a wait',
    'no-restricted-syntax',
    'packages/raft/src/planted.ts',
    'export async function f(p: Promise<void>): Promise<void> { await p; }',
  ],
  ['any', '@typescript-eslint/no-explicit-any', 'services/replica/src/planted.ts', 'export const a: any = 1;'],
  [
    'a silenced doubt',
    '@typescript-eslint/no-non-null-assertion',
    'services/replica/src/planted.ts',
    'export const f = (s: string | null): string => s!;',
  ],
  ['a path into another package', 'no-restricted-imports', 'packages/engine/src/planted.ts', "import '../../tree/src/tree';"],
  [
    'an import for tests',
    '@typescript-eslint/no-restricted-imports',
    'packages/engine/src/planted.ts',
    "import '@grove/tree/internal/tree';",
  ],
  ['a name that says nothing', 'grove/file-name', 'packages/raft/src/log-utils.ts', 'export const a = 1;'],
  ['a name in another style', 'grove/file-name', 'packages/raft/src/readIndex.ts', 'export const a = 1;'],
];

/** Lints each text as if it were at its path, and returns the violated rules. */
function lintRulesBrokenBy(texts: readonly { readonly path: string; readonly text: string }[]): readonly (readonly string[])[] {
  const script = `
    const { ESLint } = require('eslint');
    const tseslint = require('typescript-eslint');
    const withoutTypes = [tseslint.configs.disableTypeChecked, { rules: { 'grove/fast-api': 'off', 'grove/current-language': 'off' } }];
    const linter = new ESLint({ overrideConfigFile: '.config/eslint.config.mjs', overrideConfig: withoutTypes });
    const lint = async ({ path, text }) =>
      (await linter.lintText(text, { filePath: path })).flatMap((result) => result.messages.map((message) => message.ruleId ?? message.message));
    Promise.all(${JSON.stringify(texts)}.map(lint)).then((all) => console.log(JSON.stringify(all)));`;
  return JSON.parse(execFileSync(process.execPath, ['-e', script], { cwd: root, encoding: 'utf8' })) as string[][];
}

describe('the lint rules', () => {
  const shell = { path: 'services/replica/src/planted.ts', text: 'export const now = (): number => Date.now();' };
  const broken = lintRulesBrokenBy([...lintFaults.map(([, , path, text]) => ({ path, text })), shell]);

  it.each(lintFaults.map(([fault, rule], index) => [fault, rule, index] as const))('detect %s', (_fault, rule, index) => {
    expect(broken[index]).toEqual([rule]);
  });

  it('allow the same code outside the deterministic core', () => {
    expect(broken.at(-1)).toEqual([]);
  });
});

it("the client library's lint rule reports exactly the calls that can abort the process", () => {
  const unsafe = [
    'bytes.copy(bytes)',
    'bytes.write(text)',
    'bytes.equals(bytes)',
    'bytes.indexOf(0)',
    'Buffer.compare(bytes, bytes)',
    'Buffer.byteLength(text)',
    'Buffer.from(text)',
    "Buffer.from('text', 'latin1')",
    'Buffer.from(either)',
    'URL.canParse(text)',
    'crc32(bytes)',
  ];
  const safe = [
    'bytes.set(bytes)',
    'text.indexOf(text)',
    'Buffer.from(bytes)',
    "Buffer.from(text, 'base64')",
    'process.stdout.write(text)',
  ];
  const declarations = "import { crc32 } from 'node:zlib'; declare const bytes: Buffer, text: string, either: string | Buffer";
  const lines = [declarations, ...unsafe, ...safe];
  const script = `
    new (require('eslint').ESLint)({ overrideConfigFile: '.config/eslint.config.mjs', ruleFilter: ({ ruleId }) => ruleId === 'grove/fast-api' })
      .lintText(${JSON.stringify(lines.join(';\n'))}, { filePath: 'packages/http2/src/latin1.ts' })
      .then(([{ messages }]) => console.log(JSON.stringify(messages.map(({ line }) => line))));`;
  const project = join(root, '.grove', 'tsconfig.fast-api.json');
  mkdirSync(dirname(project), { recursive: true });
  writeFileSync(project, JSON.stringify({ extends: '../tsconfig.json', include: ['../packages/http2/src/latin1.ts'] }));
  const env = { ...process.env, GROVE_LINT_TSCONFIG: project, TSESTREE_SINGLE_RUN: 'false' };
  const reported = JSON.parse(execFileSync(process.execPath, ['-e', script], { cwd: root, env, encoding: 'utf8' })) as number[];
  expect(reported.map((line) => lines[line - 1])).toEqual(unsafe);
});
