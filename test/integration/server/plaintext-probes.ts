import { connect as connectTcp, type Socket } from 'node:net';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';

const WAIT_MS = 20_000;

export async function metric(cluster: GroveCluster, id: number, series: string): Promise<number> {
  const lines = (await (await fetch(cluster.httpUrl(id, '/metrics'))).text()).split('\n');
  return Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length));
}

export function waitForPlaintext(cluster: GroveCluster, port: string, count: number): Promise<unknown> {
  return until(`every replica has ${count} plaintext connections on its ${port} port`, WAIT_MS, async () => {
    const counts = await Promise.all(cluster.ids.map((id) => metric(cluster, id, `grove_plaintext_connections{port="${port}"}`)));
    return counts.every((each) => each === count);
  });
}

/** Sends text and returns everything that arrives until the server closes the connection. */
export function exchange(socket: Socket, request: string): Promise<string> {
  let response = '';
  socket.on('data', (bytes: Buffer) => (response += bytes.toString('latin1'))).on('error', () => undefined);
  socket.write(request);
  return new Promise((resolve) => socket.once('close', () => resolve(response)));
}

export const portOf = (endpoint = ''): number => Number(endpoint.split(':')[1]);
export const plain = (port: number): Socket => connectTcp(port, '127.0.0.1');

export function refusals(cluster: GroveCluster, port: string, reason: string): Promise<number> {
  return metric(cluster, 1, `grove_connections_refused_total{port="${port}",reason="${reason}"}`);
}
