/** `npm run release`: builds every artifact of the current commit in `dist/release`. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { buildDirectory } from '../archives/output-directory.mjs';
import { throwIfInterrupted } from '../archives/run.mjs';
import { ensureNodeVersion, report, repositoryRoot } from '../setup.mjs';
import { checkCommit, exportCommit } from './commit.mjs';
import { toolVersions } from './toolchain.mjs';
import { checkVersions } from './versions.mjs';

const usage = `Usage: npm run release [-- --tag TAG]

Builds the current commit's npm packages, Python wheel, Go module, Java client, Linux archives and Helm chart in
dist/release, with an SBOM and SHA256SUMS. Publishes nothing. Requires git, tar, Go, Maven, JDK 25 or newer, and
Python 3.15 or newer with venv.

  --tag TAG  fail unless TAG is "v" followed by the version, and points to the current commit`;

/**
 * @param {string} output
 * @param {string} workDir
 * @param {string | undefined} tag
 */
async function build(output, workDir, tag) {
  ensureNodeVersion();
  const version = checkVersions(tag);
  const commit = checkCommit(tag);
  const tools = toolVersions();
  report(`building ${version} from commit ${commit.id}`);
  // The temporary files of an interrupted tool are deleted with the work directory.
  process.env.TMPDIR = join(workDir, 'tmp');
  mkdirSync(process.env.TMPDIR);
  const source = join(workDir, 'source');
  await exportCommit(commit, source);
  // The scripts work on the tree that contains them, so the exported copy sees no untracked file or stale compiler output.
  const { buildRelease } = await import(pathToFileURL(join(source, '.config', 'scripts', 'release', 'artifacts.mjs')).href);
  await throwIfInterrupted();
  await buildRelease(output, workDir, commit, tools);
}

/** @returns {Promise<number>} The exit code. */
async function main() {
  let options;
  try {
    options = parseArgs({ options: { tag: { type: 'string' }, help: { type: 'boolean', short: 'h' } } }).values;
  } catch (error) {
    console.error(`${error.message}\n${usage}`);
    return 2;
  }
  if (options.help) {
    console.log(usage);
    return 0;
  }
  // Without `--`, npm takes --tag for its own option, and passes it on only in the environment.
  const tag = options.tag ?? process.env.npm_config_tag;
  process.umask(0o022);
  return buildDirectory(join(repositoryRoot, 'dist', 'release'), (output, workDir) => build(output, workDir, tag));
}

process.exitCode = await main();
