/**
 * Usage: `node bystander-process.js ENDPOINT PATH`. `Bystander` forks this process, which writes to the znode at PATH until the process is
 * killed.
 */
import { connect, type GroveClient } from '@grove/typescript';
import { pause } from '../cluster/until';
import type { BystanderReport } from './bystander';

const SESSION_TIMEOUT_MS = 30_000;
const BETWEEN_WRITES_MS = 20;

async function main(endpoint: string, path: string): Promise<never> {
  const client: GroveClient = await connect({ endpoints: [endpoint], sessionTimeoutMs: SESSION_TIMEOUT_MS });
  let slowestMs = 0;
  let writes = 0;
  let beganMs: number | undefined;
  const report = (): void => {
    const inFlightMs = beganMs === undefined ? 0 : performance.now() - beganMs;
    process.send?.({ slowestMs: Math.max(slowestMs, inFlightMs), writes } satisfies BystanderReport);
    slowestMs = 0;
  };
  process.on('message', report);
  process.on('disconnect', () => process.exit(1));
  report();
  for (;;) {
    beganMs = performance.now();
    await client.setData(path, Buffer.from('x'));
    slowestMs = Math.max(slowestMs, performance.now() - beganMs);
    beganMs = undefined;
    writes += 1;
    await pause(BETWEEN_WRITES_MS);
  }
}

const [, , endpoint = '', path = ''] = process.argv;
main(endpoint, path).catch((error: unknown) => {
  process.stderr.write(`bystander session: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
});
