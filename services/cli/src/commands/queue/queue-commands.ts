import type { Command } from 'commander';
import { durationIn } from '../../input/duration';
import { lazily, parseInteger, type ToAction } from '../declaration';
import { refuseFileReference } from '../znode/znode-commands';

const showQueue = lazily(async () => (await import('./queue.ts')).showQueue);
const putItem = lazily(async () => (await import('./queue.ts')).putItem);
const listDeadLetters = lazily(async () => (await import('./queue.ts')).listDeadLetters);
const removeDeadLetters = lazily(async () => (await import('./queue.ts')).removeDeadLetters);

const parseDelay = durationIn({ unit: 'ms', allowsZero: true, requiresUnit: true });

const showHelp = `
An item is ready, delayed (until its delay or its backoff ends), active (held by a worker) or dead. Each list has
at most 20 items, and shows the beginning of their data. Times are by the cluster's clock. Requires only READ.`;

const removeHelp = `
--all covers the dead letters that exist when the command starts, oldest first, and asks for confirmation at a
terminal. If a named item is not a dead letter, the command processes the others and exits with code 1.`;

export function addQueueCommands(program: Command, toAction: ToAction): void {
  const queue = program.command('queue').description('inspect a work queue, add items, and manage its dead letters');
  queue
    .command('show <path>')
    .description("show a queue's counts, workers, failed items and newest dead letters, and explain its state")
    .addHelpText('after', showHelp)
    .action(toAction(showQueue));
  queue
    .command('put <path> [data]')
    .description('add an item, and create the queue if it is missing; "-" reads the data from stdin')
    .hook('preAction', refuseFileReference)
    .option('-f, --file <file>', 'read the data from a file')
    .option('--priority <number>', 'from 0 to 999; lower values are taken first (default: 100)', parseInteger)
    .option('--delay <duration>', 'keep the item from workers for this long, such as 30s or 1h30m (default: no delay)', parseDelay)
    .action(toAction(putItem));
  const dead = queue.command('dead').description('list, retry or delete the items that have used up their attempts');
  dead
    .command('list <path>')
    .description('list all dead letters, newest first; `grove get PATH/dead/ITEM` prints the full data')
    .action(toAction(listDeadLetters));
  for (const retry of [true, false]) {
    const action = retry ? 'retry' : 'delete';
    dead
      .command(`${action} <path> [items...]`)
      .description(retry ? 'move dead letters back into the queue, as new items with the same priority' : 'delete dead letters')
      .option('--all', `${action} all dead letters`)
      .option('-y, --yes', `do not ask for confirmation${retry ? '' : '; required for --all if there is no terminal'}`)
      .addHelpText('after', removeHelp)
      .action(toAction((context, path, items, options: object) => removeDeadLetters(context, path, items, { ...options, retry })));
  }
}
