/**
 * Preloaded into `grove migrate`. Numbers the moments around everything that changes ZooKeeper or the cluster, prints each as an event, and
 * sends the process CRASH_SIGNAL at the moment CRASH_AT.
 */
const { writeSync } = require('node:fs');
const files = require('node:fs/promises');
const { basename } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { StateImporter } = require('@grove/client/dist/state-importer');
const commands = require('../../services/cli/dist/migrate/run/operator-command');

let count = 0;

async function reach(point) {
  const isCrash = ++count === Number(process.env.CRASH_AT);
  writeSync(1, `${JSON.stringify({ event: 'point', point, isCrash })}\n`);
  if (!isCrash) return;
  process.kill(process.pid, process.env.CRASH_SIGNAL);
  // Lets a handled signal arrive before the next step.
  await sleep(50);
}

function surround(owner, method, nameOf) {
  const original = owner[method];
  owner[method] = async function (...args) {
    const name = nameOf(...args);
    if (name === null) return original.apply(this, args);
    await reach(`before ${name}`);
    const result = original.apply(this, args);
    result.catch(() => undefined);
    if (method === 'send' && name !== 'batch') await sleep(1).then(() => reach(`during ${name}`));
    await result;
    await reach(`after ${name}`);
    return result;
  };
}

const kindOf = (path) =>
  basename(path)
    .replace(/^log\.7fff.*/, 'fence')
    .replace(/\..*/, '');

surround(StateImporter.prototype, 'send', ({ exportStep, finish }) => exportStep ?? (finish ? 'finish' : 'batch'));
surround(commands, 'runOperatorCommand', (option) => option);
surround(files, 'rename', (from, to) => `${to.includes('replaced-') ? 'moving' : 'placing'} ${kindOf(to)}`);
surround(files, 'rm', (path) => (kindOf(path) === 'fence' ? 'removing fence' : null));
