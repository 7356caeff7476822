/* A deliberate bug, preloaded into a replica with `node --require`: it drops one in every `ONE_IN` watch events. */
'use strict';

const { WatchTable } = require('@grove/tree/internal/watch-table');

const ONE_IN = 20;
const { onChange } = WatchTable.prototype;
let eventCount = 0;

WatchTable.prototype.onChange = function (change, emit) {
  onChange.call(this, change, (...event) => {
    eventCount += 1;
    if (eventCount % ONE_IN !== 0) emit(...event);
  });
};
