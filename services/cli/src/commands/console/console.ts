import { spawn } from 'node:child_process';
import { ConsoleError, startConsole } from '@grove/console';
import { describeMistakes } from '../../client/connection-error';
import type { Context } from '../../client/context';
import { pinCluster } from '../../client/resolve-cluster';
import { CliError } from '../../errors/cli-error';

interface ConsoleCommandOptions {
  readonly port: number;
  readonly open?: boolean;
}

/** Serves the web console until Ctrl-C. */
export async function serveConsole(context: Context, { port, open }: ConsoleCommandOptions): Promise<void> {
  // Pin even a single endpoint, because a tunnel on that port may later lead to another cluster.
  const { endpoints, auth, connection, terminal } = context.connection.clusterId === undefined ? await pinCluster(context) : context;
  const running = await startConsole({ port, endpoints, auth, ...connection }).catch((error: unknown) => {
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
