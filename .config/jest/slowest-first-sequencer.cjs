/**
 * A jest test sequencer that starts the slowest files first, so that no worker is left running alone at the end. Jest's own record of
 * durations is empty in a fresh clone.
 */
const { relative } = require('node:path');
const durations = require('./durations.json');

const secondsOf = ({ path, context }) => durations[relative(context.config.rootDir, path)] ?? 0;

module.exports = class SlowestFirstSequencer {
  sort(tests) {
    return [...tests].sort((a, b) => secondsOf(b) - secondsOf(a) || (a.path < b.path ? -1 : 1));
  }

  shard(tests, { shardIndex, shardCount }) {
    return this.sort(tests).filter((_, index) => index % shardCount === shardIndex - 1);
  }

  cacheResults() {
    // The order does not depend on earlier results.
  }
};
