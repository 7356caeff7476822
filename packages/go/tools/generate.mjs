/**
 * Generates the stubs in grovev1/ from proto/, with the plugin versions that tools/go.mod pins.
 *
 * `node packages/go/tools/generate.mjs` writes the files.
 * `node packages/go/tools/generate.mjs --check` writes nothing, and exits with 1 if the committed files are out of date.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const tools = dirname(fileURLToPath(import.meta.url));
const repository = join(tools, '..', '..', '..');
const committed = join(tools, '..', 'grovev1');
const { values } = parseArgs({ options: { check: { type: 'boolean' } } });

function stubsIn(directory) {
  return existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith('.pb.go')) : [];
}

function contentOf(directory) {
  return JSON.stringify(stubsIn(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
}

const out = mkdtempSync(join(tmpdir(), 'grove-go-stubs-'));
try {
  const plugins = ['protoc-gen-go', 'protoc-gen-go-grpc'].map((plugin) => ({
    local: ['go', '-C', tools, 'tool', plugin],
    out,
    opt: 'module=grovekeeper.example/grove/grovev1',
  }));
  const files = ['coordination', 'history', 'recipe'].flatMap((name) => ['--path', `proto/grove/v1/${name}.proto`]);
  const template = JSON.stringify({ version: 'v2', plugins });
  const buf = join(repository, 'node_modules', '.bin', 'buf');
  execFileSync(buf, ['generate', 'proto', '--template', template, ...files], { cwd: repository, stdio: 'inherit' });
  if (!values.check) {
    for (const name of stubsIn(committed)) rmSync(join(committed, name));
    cpSync(out, committed, { recursive: true });
  } else if (contentOf(out) !== contentOf(committed)) {
    console.error('The stubs in packages/go/grovev1 are out of date. Run `node packages/go/tools/generate.mjs`.');
    process.exitCode = 1;
  }
} finally {
  rmSync(out, { recursive: true, force: true });
}
