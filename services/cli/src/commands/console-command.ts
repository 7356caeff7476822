import { spawn } from 'node:child_process';
import { currentPems } from '@grove/client';
import { ConsoleError, startConsole } from '@grove/console';
import { dialOptions } from '@grove/http2';
import { InvalidArgumentError, type Command } from 'commander';
import type { ToAction } from './declaration';
import { describeMistakes } from '../client/connection-error';
import type { Context } from '../client/context';
import { pinCluster } from '../client/resolve-cluster';
import { CliError } from '../errors/cli-error';

const portDefault = 7480;

const consoleHelp = `
The console lets you browse and edit the tree, and shows locks, sessions and cluster health in real time.

It listens on loopback only. The printed URL contains an access token: anyone who has the URL can act with
this command's credentials (--auth and --tls-*). With --open, other users of this machine can see the URL in
the process list.

One reachable replica is enough. For a remote cluster, forward a replica's client port (kubectl port-forward or
ssh -L) and pass the local address in --endpoints.

Examples:
  grove console
  grove console --open
  grove --auth digest:bob:secret console --port 8000`;

interface ConsoleCommandOptions {
  readonly port: number;
  readonly open?: boolean;
}

/** Declares `grove console`. */
export function addConsoleCommand(program: Command, toAction: ToAction): void {
  program
    .command('console')
    .description('serve the web console; runs until you press Ctrl-C')
    .option('-p, --port <number>', 'loopback port to listen on; 0 selects a free port', parsePort, portDefault)
    .option('--open', 'open the console in the default browser')
    .addHelpText('after', consoleHelp)
    .action(toAction(serveConsole));
}

async function serveConsole(context: Context, { port, open }: ConsoleCommandOptions): Promise<void> {
  // Pin even a single endpoint, because a tunnel on that port may later lead to another cluster.
  const { endpoints, auth, connection, terminal } = context.connection.clusterId === undefined ? await pinCluster(context) : context;
  const { tls, ...cluster } = connection;
  const currentTls = tls && { tls: () => ({ ...tls, ...currentPems(tls) }) };
  const { lookup } = dialOptions();
  const running = await startConsole({ port, endpoints, auth, lookup, ...cluster, ...currentTls }).catch((error: unknown) => {
    throw error instanceof ConsoleError ? new CliError(`${error.message} (use --port to choose another port)`) : error;
  });
  terminal.out(`${running.url}\n`);
  terminal.note('Open this URL in a browser. Anyone who has the URL can act with your credentials. Press Ctrl-C to stop.');
  if (open === true) openInBrowser(running.url, terminal.note);
  const mistakes = await Promise.race([describeMistakes({ endpoints, connection }), terminal.interrupted.then(() => null)]);
  if (mistakes !== null) terminal.note(`grove: the console cannot reach the cluster: ${mistakes}`);
  await terminal.interrupted;
  await running.close();
}

function openInBrowser(url: string, note: (line: string) => void): void {
  const [command, ...args] =
    process.platform === 'darwin' ? ['open'] : process.platform === 'win32' ? ['rundll32', 'url.dll,FileProtocolHandler'] : ['xdg-open'];
  const browser = spawn(command ?? '', [...args, url], { stdio: 'ignore', detached: true });
  browser.once('error', () => note(`grove: could not run ${command}; open the URL manually`));
  browser.unref();
}

function parsePort(text: string): number {
  const port = /^\d+$/.test(text) ? Number(text) : NaN;
  if (!(port <= 65_535)) throw new InvalidArgumentError('Expected a port number from 0 to 65535.');
  return port;
}
