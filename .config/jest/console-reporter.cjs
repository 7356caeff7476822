// @ts-check
/**
 * Jest's `default` reporter without its summary, whose last line lists every file that was passed by path. The test scripts print the
 * failures and the totals themselves.
 */
const { DefaultReporter, VerboseReporter } = require('@jest/reporters');

/** @param {import('@jest/reporters').Config.GlobalConfig} globalConfig */
module.exports = function ConsoleReporter(globalConfig) {
  return globalConfig.verbose ? new VerboseReporter(globalConfig) : new DefaultReporter(globalConfig);
};
