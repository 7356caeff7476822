import { spawn } from 'node:child_process';
import { ConsoleError, startConsole } from '@grove/console';
import { InvalidArgumentError, type Command } from 'commander';
import type { Context } from './context';
import { Failure } from './failure';

const portDefault = 7480;

const consoleForm = `
The page shows the tree and edits it, follows changes as they happen, and shows locks, sessions and the state of the cluster.
It is served to this machine alone, and only to who opens the printed address: that ends with a secret, and whoever has it can do
what this command may. --auth and --tls-... count for all that the page does.
With a cluster that is far away run it there, and forward the port: ssh -L 7480:127.0.0.1:7480 HOST
--open passes the address to your browser's command, where other users of this machine can see it in the list of processes.
Examples:
  grove console
  grove console --open
  grove --auth digest:bob:secret console --port 8000`;

interface ConsoleCommandOptions {
  readonly port: number;
  readonly open?: boolean;
}

/** Declares `grove console`. */
export function addConsoleCommand(
  program: Command,
  verb: (work: (context: Context, ...args: never[]) => Promise<unknown>) => (...args: unknown[]) => Promise<void>,
): void {
  program
    .command('console')
    .description('show and edit the tree in a browser, until Ctrl-C')
    .option('-p, --port <number>', 'where it listens, on loopback; 0: any that is free', portOf, portDefault)
    .option('--open', 'open it in the browser')
    .addHelpText('after', consoleForm)
    .action(verb(serveConsole));
}

async function serveConsole({ endpoints, auth, connection, terminal }: Context, { port, open }: ConsoleCommandOptions): Promise<void> {
  const running = await startConsole({ port, endpoints, auth, ...connection }).catch((error: unknown) => {
    throw error instanceof ConsoleError ? new Failure(`${error.message} (--port chooses another one)`) : error;
  });
  terminal.out(`${running.url}\n`);
  terminal.note('Open this address. Whoever has it can do what you can. Ctrl-C ends it.');
  if (open === true) openInBrowser(running.url, terminal.note);
  await terminal.interrupted;
  await running.close();
}

function openInBrowser(url: string, note: (line: string) => void): void {
  const [command, ...args] =
    process.platform === 'darwin' ? ['open'] : process.platform === 'win32' ? ['rundll32', 'url.dll,FileProtocolHandler'] : ['xdg-open'];
  const browser = spawn(command ?? '', [...args, url], { stdio: 'ignore', detached: true });
  browser.once('error', () => note(`grove: ${command} is not there to open it: open the address by hand`));
  browser.unref();
}

function portOf(text: string): number {
  const port = /^\d+$/.test(text) ? Number(text) : NaN;
  if (!(port <= 65_535)) throw new InvalidArgumentError('It must be a port, 0 to 65535.');
  return port;
}
