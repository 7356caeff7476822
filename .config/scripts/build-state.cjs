// @ts-check
/** Tells setup.mjs and the tests whether the bundles are current. */
const { globSync, statSync } = require('node:fs');
const { join } = require('node:path');

const root = join(__dirname, '..', '..');
const INPUTS = ['{packages,services}/*/{src,page}/**', '.config/scripts/{bundle,page}.mjs', 'package{,-lock}.json', 'tsconfig.json'];
const ONLY_FOR_TESTS = /[.]test(kit)?[.]ts$|[\\/]testing([\\/]|$)/;

/** A build that succeeds sets this file's modification time to the time at which it began. */
exports.buildStamp = join(root, 'services', 'replica', 'dist', '.built');

/** @returns {string | undefined} A file that has changed since the last build. */
exports.changedSinceBuild = () => {
  const builtMs = statSync(exports.buildStamp, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
  return globSync(INPUTS, { cwd: root }).find((file) => {
    const stats = ONLY_FOR_TESTS.test(file) ? undefined : statSync(join(root, file), { throwIfNoEntry: false });
    return stats?.isFile() === true && stats.mtimeMs > builtMs;
  });
};
