import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { registerProcess, unregisterProcess } from '../../../cluster/reaper';
import { repositoryRoot } from '../../../cluster/repository';
import { childCount } from '../scenario';
import { blockLock, healed, leadsWithOnlyChild, newValue, replaceOnlyChild, type Check, type Service } from './service';
import type { Account, Stage } from './stage';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

interface Command {
  /** Returns the command's standard output so far. Throws if `grove` has exited with an error. */
  output(): string;
}

interface Opening {
  readonly stage: Stage;
  readonly path: string;
  readonly start: (...args: readonly string[]) => Command;
}

/** Each entry starts a command, and returns its check. */
export const commandObjects: Readonly<Record<string, (opening: Opening) => Promise<Check>>> = {
  'grove register': async ({ stage, path, start }) => {
    const command = start('register', path, 'address', '--', 'sh', '-c', 'echo started; exec sleep 3600');
    await healed(() => command.output(), 'started\n');
    return async () => {
      await replaceOnlyChild(stage, path);
      expect(command.output()).toBe('started\n');
    };
  },

  'grove watch with a command': async ({ stage, path, start }) => {
    const file = stage.file(`config${path.replaceAll('/', '-')}`);
    const command = start('watch', path, '--', 'sh', '-c', 'cat > "$0"; echo "$GROVE_WATCH_EXISTS"', file);
    await healed(() => command.output(), 'true\n');
    return async () => {
      const data = newValue();
      await stage.admin.setData(path, data);
      await healed(() => readFileSync(file, 'utf8'), data);
      expect(command.output()).not.toContain('false');
    };
  },

  'grove watch': async ({ stage, path, start }) => {
    const command = start('watch', path, '--data');
    const write = async (): Promise<string> => {
      const data = newValue();
      await stage.admin.setData(path, data);
      return `"${data}"`;
    };
    // The command does not report when its watch is set.
    await healed(() => write().then(() => command.output() !== ''), true);
    return async () => {
      const shown = await write();
      await healed(() => command.output().split(shown).length - 1, 1);
    };
  },

  'grove elect': async ({ stage, path, start }) => {
    const command = start('elect', path, '--', 'sh', '-c', 'echo "$GROVE_LOCK_TOKEN"; exec sleep 3600');
    await healed(() => command.output() !== '', true);
    return async () => {
      await replaceOnlyChild(stage, path);
      await leadsWithOnlyChild(stage, path, () => Number(command.output().trim().split('\n').at(-1)));
    };
  },

  'grove lock, while it waits': async ({ stage, path, start }) => {
    const begin = async (): Promise<() => Promise<void>> => {
      await healed(() => childCount(stage.admin, path), 0);
      const unblock = await blockLock(stage, path);
      const command = start('lock', path, '--', 'echo', 'held');
      await healed(() => childCount(stage.admin, path), 2);
      return async () => {
        expect(command.output()).toBe('');
        await unblock();
        await healed(() => command.output(), 'held\n');
      };
    };
    let finish = await begin();
    return async () => {
      await finish();
      finish = await begin();
    };
  },
};

/** Starts every command. */
export async function startCommandService(stage: Stage, { environment }: Account, root: string): Promise<Service> {
  const running = new Map<number, Promise<unknown>>();
  const start = (...args: readonly string[]): Command => {
    const child = spawn(process.execPath, [GROVE, ...args], { env: { ...process.env, ...environment } });
    const { pid = 0 } = child;
    let [out, err] = ['', ''];
    child.stdout.on('data', (data) => (out += String(data)));
    child.stderr.on('data', (data) => (err += String(data)));
    registerProcess(pid);
    const exited = once(child, 'exit').then(() => {
      running.delete(pid);
      unregisterProcess(pid);
    });
    running.set(pid, exited);
    return {
      output: () => {
        if ((child.exitCode ?? 0) !== 0) throw new Error(`grove ${args.join(' ')} has exited with code ${child.exitCode}: ${err}`);
        return out;
      },
    };
  };
  const opened = Object.entries(commandObjects).map(async ([name, open], index) => {
    const path = `${root}/${index}`;
    await stage.admin.create(path, '', { parents: true });
    return [name, await open({ stage, path, start })] as const;
  });
  return {
    checks: Object.fromEntries(await Promise.all(opened)),
    get pids() {
      return [...running.keys()];
    },
    end: async () => {
      for (const pid of running.keys()) process.kill(pid, 'SIGTERM');
      await Promise.all(running.values());
    },
  };
}
