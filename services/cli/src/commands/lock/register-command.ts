import { Option, type Command } from 'commander';
import { durationIn } from '../../input/duration';
import { requireSeparator } from '../child-command';
import { lazily, type ToAction } from '../declaration';

const DAY_MS = 86_400_000;

const registerHelp = `
Creates an ephemeral child of PATH that contains DATA, as the register recipe does. If DATA is "-", it is read
from stdin. If the znode is deleted or its session expires, grove registers again, and COMMAND keeps running.

With --check, the instance is registered only while the check exits with code 0. Until the first success, the
check runs at least every second. Its stdout is discarded. A failed check does not stop COMMAND.

Processes and signals:
  - After SIGINT, SIGTERM or SIGQUIT, grove removes the registration, and then forwards the signal to COMMAND and
    the processes that it started. If the cluster is down, the signal is delayed by at most 2 seconds.
  - SIGHUP, SIGUSR1 and similar signals are only forwarded, because many services reload on them.
  - If COMMAND exits by itself, grove removes the registration. Processes that COMMAND left behind get SIGTERM,
    and SIGKILL within 2.5 seconds. COMMAND must therefore stay in the foreground.
  - If grove is killed, COMMAND is terminated in the same way. The registration remains until its session
    expires (10 seconds).
  - Ctrl-Z is ignored.

Exit codes: the exit code of COMMAND (128 + N if signal N terminated it); 1 if no replica is reachable at the
start, or if the first registration is refused.

Examples:
  grove register /services/web 10.0.0.5:8080 -- ./server
  grove register /services/web 10.0.0.5:8080 --check 'curl -fsS localhost:8080/health' -- ./server
  grove tree --data /services/web                        list the instances`;

export function addRegisterCommand(program: Command, toAction: ToAction): void {
  const seconds = (flags: string, description: string): Option =>
    new Option(flags, `${description}, such as 500ms or 30s`).argParser(durationIn({ unit: 's', maxMs: DAY_MS })).default(5, '5s');
  program
    .command('register <path> <data> <command...>')
    .usage('[options] PATH DATA -- COMMAND [ARGS...]')
    .description('register an instance of a service while a command runs')
    .option('--check <command>', 'health check to run with /bin/sh; the instance is registered only while it passes')
    .addOption(seconds('--check-interval <duration>', 'time between checks'))
    .addOption(seconds('--check-timeout <duration>', 'time after which a check is killed and counts as failed'))
    .addHelpText('after', registerHelp)
    .hook('preAction', (register) => {
      requireSeparator(register, register.args.slice(2), 'grove register PATH DATA -- COMMAND');
      const isTuned = ['checkInterval', 'checkTimeout'].some((name) => register.getOptionValueSource(name) === 'cli');
      if (isTuned && register.getOptionValue('check') === undefined)
        register.error('error: --check-interval and --check-timeout require a health check; add --check COMMAND');
    })
    .action(toAction(lazily(async () => (await import('./register.ts')).register)));
}
