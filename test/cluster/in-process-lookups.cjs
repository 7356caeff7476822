/** Keeps Grove's lookup helper process from starting, so that names are looked up in this process, where a test has replaced `dns.lookup`. */
const childProcess = require('node:child_process');

const { spawn } = childProcess;
childProcess.spawn = (file, args, ...rest) => {
  if (String(args).includes('grove-lookup')) throw new Error('the lookup helper is disabled');
  return spawn(file, args, ...rest);
};
