/* Builds the `rocksdb` native binding from source. This is the last resort if no prebuilt binary works, and takes 5 to 20 minutes. */
'use strict';

const { spawn, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');

const PROGRESS_EVERY_MS = 15_000;

function runs(command, args = ['--version']) {
  return spawnSync(command, args, { stdio: 'ignore' }).status === 0;
}

/** Returns the names of the build tools that are missing. */
function missingTools() {
  const missing = [];
  if (!['c++', 'g++', 'clang++'].some((compiler) => runs(process.env.CXX || compiler))) missing.push('a C++ compiler');
  if (!runs('make') && !runs('gmake')) missing.push('make');
  if (!['python3', 'python'].some((python) => runs(process.env.PYTHON || python))) missing.push('Python 3');
  return missing;
}

/**
 * Selects the Node.js headers to build against. The headers of this Node.js installation are preferred. The system's headers also work,
 * because Node-API is stable across releases. If neither set of headers exists, node-gyp downloads them.
 */
function headersArgument() {
  for (const root of [path.resolve(path.dirname(process.execPath), '..'), '/usr', '/usr/local']) {
    if (fs.existsSync(path.join(root, 'include', 'node', 'node_api.h'))) return [`--nodedir=${root}`];
  }
  return [];
}

/** Returns the command that runs node-gyp: the copy bundled with npm, or npx as a fallback. */
function nodeGyp() {
  const roots = [path.resolve(path.dirname(process.execPath), '..', 'lib', 'node_modules')];
  const npmRoot = spawnSync('npm', ['root', '-g'], { encoding: 'utf8' });
  if (npmRoot.status === 0) roots.push(npmRoot.stdout.trim());
  for (const root of roots) {
    const script = path.join(root, 'npm', 'node_modules', 'node-gyp', 'bin', 'node-gyp.js');
    if (fs.existsSync(script)) return [process.execPath, script];
  }
  return ['npx', '--yes', 'node-gyp'];
}

/** Estimates the number of files to compile, for progress reporting. */
function sourceCount(directory) {
  let count = 1;
  for (const name of fs.existsSync(path.join(directory, 'deps')) ? fs.readdirSync(path.join(directory, 'deps'), { recursive: true }) : []) {
    if (/\.gypi?$/.test(name))
      count += (fs.readFileSync(path.join(directory, 'deps', name), 'utf8').match(/\.(cc|cpp|c)['"]/g) || []).length;
  }
  return count;
}

/**
 * Builds the binding in the package directory and reports progress through a callback. Resolves to null on success, or to an error message.
 */
function buildFromSource(directory, report) {
  const [command, ...first] = nodeGyp();
  const jobs = Math.max(1, os.availableParallelism ? os.availableParallelism() : os.cpus().length);
  const linux = process.platform === 'linux';
  const env = {
    ...process.env,
    // Include <cstdint> explicitly. The sources expect other standard headers to include it, but the headers of newer compilers no longer
    // do.
    CXXFLAGS: `${process.env.CXXFLAGS || ''} -include cstdint`.trim(),
    // Resolve the library's symbols locally, because Node.js exports symbols with the same names.
    LDFLAGS: linux ? `${process.env.LDFLAGS || ''} -Wl,-Bsymbolic`.trim() : process.env.LDFLAGS || '',
  };
  const total = sourceCount(directory);
  const started = Date.now();
  return new Promise((resolve) => {
    const child = spawn(command, [...first, 'rebuild', `--jobs=${jobs}`, ...headersArgument()], {
      cwd: directory,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let compiled = 0;
    let tail = '';
    const listen = (chunk) => {
      const text = chunk.toString();
      compiled += (text.match(/^\s+(CXX|CC)\(target\)/gm) || []).length;
      tail = (tail + text).slice(-4000);
    };
    child.stdout.on('data', listen);
    child.stderr.on('data', listen);
    const timer = setInterval(() => {
      report(`building the RocksDB binding: ${compiled} of about ${total} files, ${Math.round((Date.now() - started) / 1000)} s`);
    }, PROGRESS_EVERY_MS);
    const end = (reason) => {
      clearInterval(timer);
      resolve(reason === null ? null : `${reason}\n${tail}`);
    };
    child.once('error', (error) => end(error.message));
    child.once('close', (code, signal) => end(code === 0 ? null : `the build exited with ${signal || `code ${code}`}`));
  });
}

function installHint() {
  if (process.platform === 'darwin') return 'xcode-select --install';
  if (process.platform === 'win32') return 'the "Desktop development with C++" workload of Visual Studio, and Python 3';
  return 'Debian and Ubuntu: apt-get install g++ make python3; Fedora: dnf install gcc-c++ make python3; Alpine: apk add g++ make python3';
}

module.exports = { buildFromSource, installHint, missingTools };
