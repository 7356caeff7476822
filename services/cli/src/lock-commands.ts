import { InvalidArgumentError } from 'commander';
import type { Command } from 'commander';
import type { Context } from './context';
import { holders } from './verbs/holders';
import { elect, lock } from './verbs/lock';

/** Declares `grove lock`, `grove elect` and `grove holders`. */

const commandForm = `
  COMMAND finds these in its environment:
    GROVE_LOCK_PATH   PATH
    GROVE_LOCK_TOKEN  a number that is greater for each later holder. Send it with what the command writes, and let the target refuse a smaller one than it
                      has seen: that alone stops a late write of a machine that was frozen, or of a command whose grove was suspended.
    GROVE_LOCK_ZNODE  the znode that stands for it; a "check" of it in \`grove multi\` makes a write fail if it is not held any more
  The lock is released after COMMAND and the processes that it started have exited. To leave a daemon running, start it with setsid.
  SIGINT, SIGTERM, SIGHUP, SIGQUIT and similar signals are forwarded to these processes. In the foreground of a terminal, SIGINT is not: Ctrl-C reaches them directly.
  If the cluster does not confirm the session in time, or grove is killed, they get SIGTERM, and SIGKILL within 2.5 seconds, before anybody else can begin.
  Ctrl-Z is ignored. After SIGSTOP, grove loses the lock when its session expires, and terminates COMMAND only after it is resumed.
  At a terminal on systems other than Linux, only COMMAND itself is tracked: begin the last line of a script with exec.`;

const lockForm = `
Who comes first goes first. If a holder dies, the next one begins when its session has expired (10 seconds).
${commandForm}
  --shared: many of them run together, but none beside a \`grove lock\` without it.
Exit code: that of COMMAND (128 and the signal's number if a signal ended it); 75 if the lock was not had within --wait; 1 if it was lost, or no replica answers.
Examples:
  grove lock /locks/report --wait 0 -- ./report.sh       the same line in the crontab of every machine: one runs it, the others end at once
  grove lock /locks/migration -- npm run migrate         each instance runs it before it starts, one after another
  grove lock /locks/downloads --permits 5 -- ./fetch.sh  at most five at a time; everybody gives the same number
A job that is over within a second can run on a second machine whose clock is behind: let it sleep a little at its end.`;

const electForm = `
Keeps COMMAND running in one place: start this on several machines, and one of them leads. When COMMAND ends by itself, so does this, and another one leads.
When leadership is lost, COMMAND is ended, and this stands for election again as soon as the cluster answers.
${commandForm}
Exit code: that of COMMAND; 75 if it did not lead within --wait; with --once 1 if leadership was lost.
Examples:
  grove elect /leaders/scheduler -- ./scheduler          on each machine, kept alive by systemd or the like
  grove holders /leaders/scheduler                       who leads, and who would be next`;

const holdersForm = `
In the order of their places. SINCE is when somebody queued up, by the cluster's clock; TOKEN is GROVE_LOCK_TOKEN; the session ends with its process.
ADDRESS is the client's host:port, as \`grove sessions\` tells it; where the replicas have a superuser only he sees it (--auth).
It also shows those who use locks by the TypeScript package, RecipeService, Curator or kazoo. To throw a holder out, delete its znode (--output json names it).
Examples:
  grove holders /locks/report
  grove holders /locks/report -f                         again after every change
  grove holders /locks/report --output json | jq -r '.[] | select(.holds) | .name'`;

function seconds(text: string): number {
  const number = Number(text);
  if (text.trim() === '' || !(number >= 0) || !Number.isFinite(number))
    throw new InvalidArgumentError('It must be a number of seconds, 0 or more.');
  return number;
}

export function addLockCommands(
  program: Command,
  verb: (work: (context: Context, ...args: never[]) => Promise<unknown>) => (...args: unknown[]) => Promise<void>,
  positiveWholeNumber: (text: string) => number,
): void {
  const running = (name: string, description: string): Command =>
    program
      .command(`${name} <path> <command...>`)
      .usage('[options] PATH -- COMMAND [ARGS...]')
      .description(description)
      .option('-w, --wait <seconds>', 'give up after so long, with exit code 75; 0: do not wait (default: for ever)', seconds)
      .option('--name <text>', 'what others see of this one (default: user@host:pid)');
  running('lock', 'run a command while nobody else holds the lock')
    .option('--shared', 'beside others who hold it with --shared')
    .option('--permits <number>', 'let so many hold it at once', positiveWholeNumber)
    .addHelpText('after', lockForm)
    .action(verb(lock));
  running('elect', 'run a command as the only leader, again whenever leadership was lost')
    .option('--once', 'end when leadership is lost, with exit code 1')
    .addHelpText('after', electForm)
    .action(verb(elect));
  program
    .command('holders <path>')
    .description('list who holds a lock, a permit or leadership, and who waits for it')
    .option('-f, --follow', 'again after every change, until Ctrl-C')
    .addHelpText('after', holdersForm)
    .action(verb(holders));
}
