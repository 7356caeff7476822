/** Builds the artifacts of a release. main.mjs loads this file from the exported commit, so `repositoryRoot` is that export. */
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildArchives } from '../archives/build.mjs';
import { nodeDependency } from '../archives/node-runtime.mjs';
import { sha256 } from '../archives/output-directory.mjs';
import { run } from '../archives/run.mjs';
import { writeTarball } from '../archives/tarball.mjs';
import { rootPackage, runtimeDependencies } from '../install-package.mjs';
import { readLibrary } from '../notices.mjs';
import { report, repositoryRoot, SetupError } from '../setup.mjs';
import { packJavaClient } from './java-client.mjs';
import { requirementLicense } from './requirement-licenses.mjs';
import { createSbom } from './sbom.mjs';

/** @typedef {import('./sbom.mjs').Artifact} Artifact */

const { version } = rootPackage;
/** @type {(...path: string[]) => string} */
const read = (...path) => readFileSync(join(repositoryRoot, ...path), 'utf8');
/** @type {(bundle: string) => import('./sbom.mjs').Dependency[]} */
const bundledLibraries = (bundle) => JSON.parse(read('dist', bundle, 'libraries.json'));

/**
 * @param {string} output
 * @param {string} workDir
 * @param {import('./commit.mjs').Commit} commit
 * @param {Record<string, string>} tools
 */
export async function buildRelease(output, workDir, commit, tools) {
  // The packers of Go, Python and Java omit a missing license without an error.
  for (const file of ['packages/go/LICENSE', 'packages/python/LICENSE', 'packages/java/LICENSE']) {
    if (!existsSync(join(repositoryRoot, file)) || read(file) !== read('LICENSE')) {
      throw new SetupError(`${file} is missing or differs from LICENSE. Copy LICENSE there.`);
    }
  }
  const artifacts = [
    await packChart(output, workDir, commit.time),
    await packGoModule(output),
    await packWheel(output, workDir, commit.time),
    ...(await packJavaClient(output, commit.time)),
    // This also builds the bundles for the npm packages.
    ...(await packArchives(output, workDir, commit.time)),
    await packNpm(output, '.', 'grove'),
    await packNpm(output, './dist/client', 'client'),
  ];
  report('writing the SBOM');
  const hashed = await Promise.all(artifacts.map(async (artifact) => ({ ...artifact, sha256: await sha256(join(output, artifact.file)) })));
  writeFileSync(join(output, `grove-${version}.cdx.json`), `${JSON.stringify(createSbom(hashed, commit, tools), null, 2)}\n`);
}

/**
 * Packs the chart without `helm package`, whose output contains timestamps.
 * @type {(output: string, workDir: string, modified: Date) => Promise<Artifact>}
 */
export async function packChart(output, workDir, modified) {
  const file = `grove-${version}.tgz`;
  report('packing the Helm chart');
  cpSync(join(repositoryRoot, 'deploy', 'helm', 'grove'), join(workDir, 'grove'), { recursive: true });
  cpSync(join(repositoryRoot, 'LICENSE'), join(workDir, 'grove', 'LICENSE'));
  await writeTarball(join(output, file), workDir, 'grove', modified);
  return { file, dependencies: [] };
}

/** @type {(output: string) => Promise<Artifact>} */
async function packGoModule(output) {
  report('packing the Go module');
  await run('go', ['-C', 'packages/go/tools', 'run', './pack', join(output, 'go')], { env: { GOWORK: 'off' } });
  const manifest = read('packages/go/go.mod');
  const requirements = [...manifest.matchAll(/^(?:\t|require )(\S+) (v\S+)/gm)];
  return {
    file: `go/${/^module (\S+)/m.exec(manifest)[1]}/@v/v${version}.zip`,
    dependencies: requirements.map(([, name, version]) => ({ ecosystem: 'golang', name, version, license: requirementLicense(name) })),
  };
}

/** @type {(output: string, workDir: string, modified: Date) => Promise<Artifact>} */
async function packWheel(output, workDir, modified) {
  report('packing the Python wheel');
  const python = join(workDir, 'venv', 'bin', 'python');
  const env = { SOURCE_DATE_EPOCH: String(modified.getTime() / 1000), HATCH_QUIET: '1' };
  const options = { cwd: join(repositoryRoot, 'packages', 'python'), env };
  await run('python3', ['-m', 'venv', join(workDir, 'venv')]);
  // The wheel records the version of its build backend, so that version is pinned.
  await run(python, ['-m', 'pip', 'install', '--disable-pip-version-check', '--constraint', 'requirements-dev.txt', 'hatchling'], options);
  await run(python, ['-m', 'hatchling', 'build', '--target', 'wheel', '--directory', output], options);
  const [requirements] = /^dependencies = \[[^]*?\]$/m.exec(read('packages/python/pyproject.toml'));
  return {
    file: readdirSync(output).find((file) => file.endsWith('.whl')),
    dependencies: [...requirements.matchAll(/"([\w.-]+)[^"]*"/g)].map(([, name]) => ({
      ecosystem: 'pypi',
      name,
      license: requirementLicense(name),
    })),
  };
}

/** @type {(output: string, workDir: string, modified: Date) => Promise<Artifact[]>} */
async function packArchives(output, workDir, modified) {
  return (await buildArchives(output, workDir, modified)).map(({ file, koffi }) => ({
    file,
    dependencies: [nodeDependency, ...bundledLibraries('grove'), ...[...runtimeDependencies(), koffi].map(readLibrary)],
  }));
}

/** @type {(output: string, directory: string, bundle: string) => Promise<Artifact>} */
async function packNpm(output, directory, bundle) {
  const manifest = JSON.parse(read(directory, 'package.json'));
  const { name, dependencies, optionalDependencies } = manifest;
  // The scripts work only in a clone, and npm warns about `prepare` when it installs the tarball.
  writeFileSync(join(repositoryRoot, directory, 'package.json'), `${JSON.stringify({ ...manifest, scripts: undefined }, null, 2)}\n`);
  report(`packing the npm package ${name}`);
  await run('npm', ['pack', directory, '--ignore-scripts', '--loglevel=error', '--pack-destination', output]);
  const declared = Object.keys({ ...dependencies, ...optionalDependencies }).map((name) => readLibrary(`node_modules/${name}`));
  return { file: `${name}-${version}.tgz`, dependencies: [...bundledLibraries(bundle), ...declared] };
}
