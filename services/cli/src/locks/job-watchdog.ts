import { spawn } from 'node:child_process';
import { currentSession } from './job-processes';

/**
 * The shell script that the watchdog process runs. The script remembers the last line of its input. At EOF, it terminates the processes
 * listed in that line and any processes that the job has started since (see `ownSession` and `sharedSession`).
 */
const SCRIPT = `
grace=$1 session=$2 marks=$3 count=$4
marked() {
  [ -n "$session" ] && for process in /proc/[0-9]*; do
    read -r stat < $process/stat || continue
    set -- \${stat##*) }
    [ "$4" = "$session" ] || continue
    if [ "$count" = 0 ]; then echo "-$3"
    elif [ "$(grep -czxF -e "$marks" $process/environ)" = "$count" ]; then echo \${process#/proc/}
    fi
  done
}
while read -r line; do targets=$line; done
[ -n "$targets" ] || exit 0
[ "$session" = own ] && session=\${targets#-}
kill -s TERM -- $(printf '%s\\n' $targets $(marked) | sort -u)
sleep "$grace"
kill -s KILL -- $targets $(marked)`;

/** A separate process that terminates the job if the CLI process dies without terminating it, for example because of SIGKILL. */
export interface JobWatchdog {
  /** Replaces the list of PIDs that the watchdog will terminate. A negative value is a process group. */
  watch(targets: readonly number[]): void;
  dismiss(): void;
}

/**
 * Starts the watchdog process. If the job shares this process's POSIX session, `environment` holds the environment variables that identify
 * the job's processes; otherwise `environment` is null. The function does nothing on a system without /bin/sh.
 */
export function startWatchdog(graceMs: number, environment: Readonly<Record<string, string>> | null): JobWatchdog {
  const marks = Object.entries(environment ?? {}).map(([name, value]) => `${name}=${value}`);
  const session = environment === null ? 'own' : marks.length === 0 ? '' : (currentSession() ?? '');
  const args = [Math.floor(graceMs / 1000), session, marks.join('\n'), marks.length].map(String);
  const child = spawn('/bin/sh', ['-c', SCRIPT, 'grove-watchdog', ...args], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  child.on('error', () => undefined);
  child.stdin.on('error', () => undefined);
  child.unref();
  return {
    watch: (targets) => void child.stdin.write(`${targets.join(' ')}\n`),
    dismiss: () => void child.stdin.end('\n'),
  };
}
