import { spawn, type ChildProcess } from 'node:child_process';
import { buildGoProgram } from './load/build-go-program';
import type { Suite } from './suite';
import { LOOPBACK } from './targets/target';
import { measureInTurn } from './throughput';
import { workload } from './workloads';

/** The delay in each direction. */
const DELAY = '1ms';
const PROXY_HOST = '127.0.0.2';
const WORKLOADS = (['leader', 'follower'] as const).map((at) => workload('write', 100, 0, { sessions: 1, outstanding: 1, at }));

/** The servers reach each other through a proxy that delays all data. Clients connect directly. */
export const zonesSuite: Suite = {
  summary: 'single-write latency with a round-trip time of 2 ms between the servers (requires Go and Linux)',
  targets: ['grove', 'baseline', 'zookeeper'],
  async run(context) {
    const built = buildGoProgram('targets/delay-proxy');
    if ('missing' in built) throw new Error(`the zones suite needs its proxy: ${built.missing}`);
    const proxies: ChildProcess[] = [];
    const routePeers = (ports: readonly number[]): Promise<string> =>
      new Promise((resolve, reject) => {
        const proxy = spawn(built.program, [DELAY, PROXY_HOST, LOOPBACK.address, ...ports.map(String)], {
          stdio: ['pipe', 'pipe', 'inherit'],
        });
        proxies.push(proxy);
        proxy.stdout.once('data', () => resolve(PROXY_HOST));
        proxy.once('exit', () => reject(new Error('the delay proxy exited')));
      });
    try {
      const workloads = WORKLOADS.filter(({ name }) => name.includes(context.only));
      const base = context.targets.includes('zookeeper') ? 'zookeeper' : 'baseline';
      return await measureInTurn('zones', workloads, context, (target) => target.protocol, base, { routePeers });
    } finally {
      for (const proxy of proxies) proxy.stdin?.end();
    }
  },
};
