import type { Command } from 'commander';
import type { WatchCommandOptions } from './watch';
import type { Context } from '../../client/context';
import { rawArgumentsOf, requireSeparator } from '../child-command';
import { addRecursiveOption, parsePositiveInteger, type ToAction } from '../declaration';

const watchHelp = `
With COMMAND, grove prints no events. It runs COMMAND for the current state, and again after changes. Runs never
overlap: all changes during a run lead to one more run, with the newest state.

Standard input of COMMAND:
  by default   the znode's data, byte for byte. COMMAND does not run while the znode does not exist.
  with --json  {"path", "name", "data", "encoding"}. The encoding is "utf8", or "base64" for binary data. If the
               znode does not exist, "data" is null.
  with -r      the same object, with a nested "children" array, sorted by name. A znode that becomes unreadable
               keeps its last state, and grove reports NOAUTH. A znode that was never readable is omitted.

Environment variables passed to COMMAND:
  GROVE_WATCH_PATH    the PATH argument
  GROVE_WATCH_EXISTS  true if the znode exists, and otherwise false
  GROVE_CHROOT        the chroot, if there is one. Paths are relative to it.

Failures and signals:
  - A failed run is repeated after 1 second, or at the next change. The delay doubles up to 30 seconds.
    If the output is a pipe, grove first writes an empty line to find out whether it still has a reader.
  - After it has started, grove waits through an outage or a loss of permissions, and then catches up.
  - A run ends after COMMAND and all processes that it started have exited. To leave a daemon running, start it
    with setsid. To limit the duration of a run, use timeout(1).
  - Signals are forwarded to a running COMMAND. After SIGINT, SIGTERM, SIGHUP or SIGQUIT, grove waits for it to
    exit, and exits too. If grove is killed, COMMAND gets SIGTERM, and SIGKILL within 2.5 seconds. If grove has
    no terminal, it ignores SIGHUP.

Exit codes with COMMAND: 0 after a signal; 126 or 127 if the first run exits with that code, which means that
COMMAND is not executable or not found; 1 if PATH cannot be read at the start; 141 if a run fails after the reader
of the output has exited. With --count, the code is that of the last run, 130 after a signal, or 1 if
COMMAND cannot run because PATH is missing at the start.

Examples:
  grove watch -r /app                                    print every change under /app
  grove watch /app/config -- ./apply-config.sh           pass the data to a script whenever it changes
  grove watch -r /services/web -- jq -r '.children[].data'
                                                         print the instances of a service whenever they change`;

export function addWatchCommand(program: Command, toAction: ToAction): void {
  const watch = program
    .command('watch <path>')
    .usage('[options] PATH [-- COMMAND [ARGS...]]')
    .description('print changes to a znode, or run a command after them, until Ctrl-C')
    // COMMAND is not declared as an argument, because `grove shell` would then reject a comment after `watch PATH`.
    .allowExcessArguments()
    .hook('preAction', () => {
      if (watch.args.length > 1 || rawArgumentsOf(watch).at(-1) === '--')
        requireSeparator(watch, watch.args.slice(1), 'grove watch PATH -- COMMAND');
    });
  addRecursiveOption(watch, 'also watch all descendants')
    .option('-n, --count <number>', 'exit after this many events, or runs of COMMAND', parsePositiveInteger)
    .option('-d, --data', "include the znode's new data in each event")
    .option('-p, --previous', "include the znode's previous data in each event")
    .option('-t, --time', 'include the time at which the event was received (always shown at a terminal)')
    .addHelpText('after', watchHelp)
    .action(
      toAction(async (context: Context, path: string, options: WatchCommandOptions) => {
        const command = watch.args.slice(1);
        if (command.length === 0) return (await import('./watch.ts')).watch(context, path, options);
        return (await import('./watch-and-run.ts')).watchAndRun(context, path, command, options);
      }),
    );
}
