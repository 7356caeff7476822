/*
 * A deliberate bug, preloaded into every replica with `node --require`: one in every `ONE_IN` setData operations is acknowledged but not
 * applied. All replicas skip the same operations.
 */
'use strict';

const { CommandExecutor } = require('@grove/tree/internal/operations/command-executor');

const ONE_IN = 7;
const { replaceData } = CommandExecutor.prototype;
let replaced = 0;

CommandExecutor.prototype.replaceData = function (...data) {
  replaced += 1;
  if (replaced % ONE_IN !== 0) replaceData.apply(this, data);
};
