/** A jest test sequencer that runs files in the order of their paths. By default, jest runs failed and slow files first. */
module.exports = class NameOrderSequencer {
  sort(tests) {
    return [...tests].sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  cacheResults() {
    // The order does not depend on earlier results.
  }
};
