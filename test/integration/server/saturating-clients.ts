/**
 * A program whose 1,000 clients each keep 100 writes of 1 KB in flight. Its arguments are the duration in seconds, and the endpoints. It
 * prints a line when the load begins, and then a `LoadReport`.
 */
import { GroveError, connect, errorName, type GroveClient } from '@grove/typescript';
import { pause } from '../../cluster/until';

const CLIENTS = 1_000;
const IN_FLIGHT = 100;
const DATA = Buffer.alloc(1_000, 1);

export interface LoadReport {
  /** The number of acknowledged writes to each znode. */
  readonly acknowledged: Record<string, number>;
  /** The number of failed writes, by error code. */
  readonly failures: Record<string, number>;
}

async function main(seconds: number, endpoints: string[]): Promise<void> {
  const clients = new Map<string, GroveClient>();
  const { acknowledged, failures }: LoadReport = { acknowledged: {}, failures: {} };
  for (let n = 0; n < CLIENTS; n++) {
    const client = await connect({ endpoints, sessionTimeoutMs: 40_000 });
    await client.create(`/${n}`, '');
    clients.set(`/${n}`, client);
  }
  console.log('started');
  const endMs = performance.now() + seconds * 1_000;
  const write = async (path: string, client: GroveClient): Promise<void> => {
    while (performance.now() < endMs) {
      try {
        await client.setData(path, DATA);
        acknowledged[path] = (acknowledged[path] ?? 0) + 1;
      } catch (error) {
        if (!(error instanceof GroveError)) throw error;
        failures[errorName(error.code)] = (failures[errorName(error.code)] ?? 0) + 1;
        await pause(1_000);
      }
    }
  };
  await Promise.all([...clients].flatMap(([path, client]) => Array.from({ length: IN_FLIGHT }, () => write(path, client))));
  await Promise.all([...clients.values()].map((client) => client.close()));
  console.log(JSON.stringify({ acknowledged, failures }));
}

void main(Number(process.argv[2]), process.argv.slice(3));
