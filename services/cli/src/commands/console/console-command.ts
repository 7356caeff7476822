import { InvalidArgumentError, type Command } from 'commander';
import { lazily, type ToAction } from '../declaration';

const serveConsole = lazily(async () => (await import('./console.ts')).serveConsole);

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

function parsePort(text: string): number {
  const port = /^\d+$/.test(text) ? Number(text) : NaN;
  if (!(port <= 65_535)) throw new InvalidArgumentError('Expected a port number from 0 to 65535.');
  return port;
}
