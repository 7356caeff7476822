import type { AddressInfo, Server } from 'node:net';

/** Starts listening and returns the bound port. */
export function listenOn(server: Server, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => {
      // The caller may try again with the same server.
      server.off('listening', listening);
      reject(new Error(`cannot listen on ${host}:${port}: ${error.message}`));
    };
    const listening = (): void => {
      server.off('error', failed);
      // Ignore accept errors (EMFILE, ENOBUFS). Each affects only one incoming connection, and the server keeps listening.
      server.on('error', () => undefined);
      resolve((server.address() as AddressInfo).port);
    };
    server.once('error', failed).once('listening', listening).listen(port, host);
  });
}
