import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createRequestHandler } from './request-handler';
import { ClusterProxy } from './cluster-proxy';
import { RequestGuard } from './request-guard';
import { readPage } from './page-files';
import type { ClusterOptions } from './cluster-caller';

/** The console listens on loopback only. */
const host = '127.0.0.1';
const tokenBytes = 24;

/** A startup failure with a one-line message for the user. */
export class ConsoleError extends Error {}

export interface ConsoleOptions extends ClusterOptions {
  /** The port to listen on, or 0 to select a free port. */
  readonly port: number;
}

export interface RunningConsole {
  /** The console's URL. It contains the access token, so anyone who has it can use the console's credentials. */
  readonly url: string;
  /** Resolves after the server and all connections are closed. */
  close(): Promise<void>;
}

/** Starts the HTTP server that serves the page and proxies its RPCs to the cluster. */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const page = readPage();
  if (page === null) throw new ConsoleError('the console page is not built; run `node .config/scripts/setup.mjs` in the repository');
  const server = createServer();
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const isTaken = error.code === 'EADDRINUSE';
      reject(
        new ConsoleError(isTaken ? `port ${options.port} is already in use; check whether another console is running` : error.message),
      );
    });
    server.listen(options.port, host, resolve);
  });
  const { port } = server.address() as AddressInfo;
  const token = randomBytes(tokenBytes).toString('base64url');
  const calls = new ClusterProxy(options);
  server.on('request', createRequestHandler(new RequestGuard(port, token), page, calls));
  return {
    url: `http://${host}:${port}/#${token}`,
    close: () =>
      new Promise((resolve) => {
        calls.close();
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
