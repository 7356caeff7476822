import { Option, type Command } from 'commander';
import { rawArgumentsOf, requireSeparator } from '../child-command';
import { lazily, parsePositiveInteger, type ToAction } from '../declaration';
import { addRegisterCommand } from './register-command';
import { durationIn } from '../../input/duration';

const holders = lazily(async () => (await import('./holders.ts')).holders);
const elect = lazily(async () => (await import('./lock.ts')).elect);
const lock = lazily(async () => (await import('./lock.ts')).lock);

/** Declares `grove lock`, `grove elect` and `grove holders`. */

const commandHelp = `
Environment variables passed to COMMAND:
  GROVE_LOCK_PATH   the PATH argument
  GROVE_LOCK_TOKEN  the fencing token, which increases with each new holder. Send it with every write to the
                    resource that the lock protects, and have that resource reject tokens lower than the highest
                    it has seen. Only this check stops a late write from a previous holder whose machine was
                    frozen or whose grove process was suspended.
  GROVE_LOCK_ZNODE  the path of the lock node. Add a "check" operation on this path to \`grove multi\` so that the
                    transaction fails if the lock was lost.
  GROVE_CHROOT      the chroot, if there is one. Both paths are relative to it.

Processes and signals:
  - The lock is released after COMMAND and all processes that it started have exited. To leave a daemon running,
    start it with setsid.
  - SIGINT, SIGTERM, SIGHUP, SIGQUIT and similar signals are forwarded to these processes. In the foreground of
    a terminal, SIGINT is not forwarded, because Ctrl-C reaches them directly. If grove has no terminal,
    grove lock ignores SIGHUP.
  - If the session cannot be renewed in time, or grove is killed, the processes get SIGTERM and then SIGKILL
    within 2.5 seconds, before the next holder can start.
  - Ctrl-Z is ignored. If grove is suspended with SIGSTOP, it loses the lock when its session expires, but
    COMMAND keeps running until grove is resumed.
  - When grove runs in a terminal on a system other than Linux, it tracks only COMMAND, not child processes. If
    COMMAND is a script, start its last line with exec, so that the program it runs is tracked.`;

const lockHelp = `
Waiters acquire the lock in FIFO order. If the holder crashes, the next waiter acquires the lock after the
holder's session expires (10 seconds). Shared holders can run together, but never with an exclusive holder.
Locks are not reentrant: if COMMAND runs grove lock for a lock that it would wait for, that call fails.
${commandHelp}

Exit codes: the exit code of COMMAND (128 + N if signal N terminated it); 75 if the lock was not acquired within
--wait; 1 if the lock was lost or no replica is reachable. The first connection may take --timeout; without that
option, it may take --wait, but at least 10 seconds.

Examples:
  grove lock /locks/report --wait 0 -- ./report.sh       in every machine's crontab: only one machine runs the job
  grove lock /locks/migration -- npm run migrate         run migrations on one instance at a time
  grove lock /locks/downloads --permits 5 -- ./fetch.sh  run at most five at a time; if the numbers differ, the smallest applies
  grove lock /locks/report --naming kazoo -- ./report.sh
                                                         share the lock with programs that use kazoo's Lock

A cron job that finishes within a second can run twice, because a machine whose clock is behind may start the job
after the lock has been released. To prevent this, add a short sleep at the end of the job.`;

const electHelp = `
Keeps COMMAND running on one machine. Start grove elect on several machines; the elected leader runs COMMAND.
If COMMAND exits, grove exits and another candidate takes over. If leadership is lost, grove terminates COMMAND
and rejoins the election as soon as the cluster is reachable.
${commandHelp}

Exit codes: the exit code of COMMAND; 75 if not elected within --wait; with --once, 1 if leadership was lost.

Examples:
  grove elect /leaders/scheduler -- ./scheduler          run on each machine, under a supervisor such as systemd
  grove holders /leaders/scheduler                       show the leader and the candidates`;

const holdersHelp = `
Lists holders and waiters in queue order, including clients of the TypeScript recipes, RecipeService, Curator
and kazoo. To evict a holder, pass its session to grove session close.

For a work queue, lists up to 1000 active items with their workers, as grove queue show does. --follow then
notices a change within a few seconds.

Columns:
  SINCE        when the client joined the queue, by the cluster's clock
  TOKEN        the fencing token (GROVE_LOCK_TOKEN)
  SESSION      the session that owns the lock node
  ADDRESS      the client's host:port; if the cluster has a superuser, shown only to it and to the client's own identity
  CLIENT NAME  the name that the client chose, shown like ADDRESS; in a pipe, use "clientName" of --json

Examples:
  grove holders /locks/report
  grove holders /locks/report -f                         print the list again after every change
  grove holders /locks/report --output json | jq -r '.[] | select(.holds) | .name'`;

export function addLockCommands(program: Command, toAction: ToAction): void {
  const running = (name: string, description: string): Command =>
    program
      .command(`${name} <path> <command...>`)
      .usage('[options] PATH -- COMMAND [ARGS...]')
      .description(description)
      .hook('preAction', (command) => {
        // Without `--`, grove takes the options that it knows, even if they were meant for COMMAND.
        const words = command.args.slice(1);
        if (
          rawArgumentsOf(command)
            .slice(-words.length)
            .some((typed, index) => typed !== words[index])
        )
          requireSeparator(command, words, `grove ${name} PATH -- COMMAND`);
      })
      .option(
        '-w, --wait <duration>',
        'maximum time to wait before exiting with code 75, such as 30s or 5m; a bare number is seconds, and 0 means do not wait (default: no limit)',
        durationIn({ unit: 's', allowsZero: true }),
      )
      .option('--name <text>', 'name under which other clients see this holder (default: user@host:pid)')
      .addOption(
        new Option(
          '--naming <library>',
          'name the lock node so that this library waits for it; grove waits for both (default: curator)',
        ).choices(['curator', 'kazoo']),
      );
  running('lock', 'run a command while holding a lock')
    .option('--shared', 'acquire a shared (read) lock')
    .option('--permits <number>', 'allow this many concurrent holders (semaphore)', parsePositiveInteger)
    .addHelpText('after', lockHelp)
    .action(toAction(lock));
  running('elect', 'join a leader election and run a command while this process is the leader; rejoins the election if leadership is lost')
    .option('--once', 'exit with code 1 if leadership is lost, instead of rejoining the election')
    .addHelpText('after', electHelp)
    .action(toAction(elect));
  program
    .command('holders <path>')
    .description('list the holders and waiters of a lock, semaphore or election, or the workers of a queue')
    .option('-f, --follow', 'print the list again after every change, until Ctrl-C')
    .addHelpText('after', holdersHelp)
    .action(toAction(holders));
  addRegisterCommand(program, toAction);
}
