/**
 * Preloaded into `grove migrate`. Names the moments around everything that changes ZooKeeper or the cluster, and prints each as an event.
 * Sends the process CRASH_SIGNAL when it reaches the moment CRASH_AT for the CRASH_COUNT'th time.
 */
const { writeSync } = require('node:fs');
const files = require('node:fs/promises');
const { basename } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
require('../../.config/register.cjs');
const { StateImporter } = require('@grove/typescript/state-importer');
const commands = require('@grove/migration/internal/migrate/run/operator-command');

// The modules in a bundle cannot be replaced, so the command runs from its sources.
require.cache[require.resolve('../../services/cli/dist/grove.js')] = /** @type {NodeJS.Module} */ ({
  loaded: true,
  exports: { launch: require('@grove/cli/internal/main').main },
});

let count = 0;
/** Tells apart the batches before and after ZooKeeper's stop, for example. */
let lastStep = 'the start';

async function reach(point) {
  const isCrash = point === process.env.CRASH_AT && ++count === Number(process.env.CRASH_COUNT);
  writeSync(1, `${JSON.stringify({ event: 'point', point, isCrash })}\n`);
  if (!isCrash) return;
  process.kill(process.pid, process.env.CRASH_SIGNAL);
  // Lets a handled signal arrive before the next step.
  await sleep(50);
}

function surround(owner, method, nameOf) {
  const original = owner[method];
  owner[method] = async function (...args) {
    const step = nameOf(...args);
    if (step === null) return original.apply(this, args);
    const name = step === 'batch' ? `a batch that follows ${lastStep}` : (lastStep = step);
    await reach(`before ${name}`);
    const result = original.apply(this, args);
    result.catch(() => undefined);
    if (method === 'send' && step !== 'batch') await sleep(1).then(() => reach(`during ${name}`));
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
