// @ts-check
/**
 * Generates the Kustomize manifests in deploy/kubernetes from the Helm chart, and the chart's copies of files outside its directory.
 * With `--check`, fails if a file is out of date instead.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { repositoryRoot } from '../setup.mjs';
import { backupSettings, componentFiles } from './components.mjs';
import { render } from './render.mjs';

const isCheck = process.argv.includes('--check');

/** @type {(path: string) => string} */
const read = (path) => readFileSync(join(repositoryRoot, path), 'utf8');

/** @type {(path: string, text: string) => void} */
function write(path, text) {
  const file = join(repositoryRoot, path);
  if (!isCheck) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  } else if (!existsSync(file) || read(path) !== text) {
    console.error(`${path} is out of date: run \`npm run fix\``);
    process.exitCode = 1;
  }
}

/** @type {(path: string, documents: readonly object[]) => void} */
function writeManifest(path, documents) {
  // Kubernetes reads YAML 1.1, in which more strings need quotes.
  const options = /** @type {const} */ ({ version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 });
  const text = documents.map((document) => stringify(document, options)).join('---\n');
  write(`deploy/kubernetes/${path}`, `# Generated from deploy/helm/grove by \`npm run fix\`. See docs/operations/kustomize.md.\n${text}`);
}

write('deploy/helm/grove/files/rules.yaml', `# Copied from deploy/prometheus by \`npm run fix\`.\n${read('deploy/prometheus/rules.yaml')}`);
const settings = [...read('docs/reference/settings.md').matchAll(/^\| `--([a-z0-9-]+)`/gm)].map(([, name]) => name);
write('deploy/helm/grove/files/settings.txt', `# Generated from docs/reference/settings.md by \`npm run fix\`.\n${settings.join('\n')}\n`);

if (spawnSync('helm', ['version']).status === 0) {
  const backup = render(backupSettings).filter(({ template }) => template === 'backup.yaml');
  const rendered = [...render([]), ...backup];
  for (const file of new Set(rendered.map(({ template }) => template))) {
    const objects = rendered.filter(({ template }) => template === file).map(({ object }) => object);
    writeManifest(file, objects);
  }
  for (const [path, documents] of componentFiles()) writeManifest(path, documents);
} else {
  console.log('Skipped deploy/kubernetes, because Helm is not installed.');
}
