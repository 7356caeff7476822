import { withCluster } from '../../cluster/with-cluster';
import { Driver } from './driver';
import { driverPrograms } from './driver-programs';

const WAITERS = 2_000;
const RESPONSE_MS_MAX = 90_000;

jest.setTimeout(240_000);

test('P12 P14 2,000 waiters on one lock all acquire it, and another lock of their client stays held', () =>
  withCluster({ name: 'many-waiters' }, async (cluster) => {
    for (const program of driverPrograms()) {
      const driver = new Driver(program, [], RESPONSE_MS_MAX);
      try {
        const client = await driver.connect({ endpoints: cluster.endpoints() });
        const other = await client.open('lock', { path: `/${program.name}/other` });
        const startMs = performance.now();
        const result = await client.call('contend', { path: `/${program.name}/contended`, waiters: WAITERS });
        process.stderr.write(`${program.name}: ${result.acquired} waiters in ${Math.round(performance.now() - startMs)} ms\n`);
        expect({ name: program.name, ...result }).toEqual({ name: program.name, acquired: WAITERS, overlaps: 0 });
        expect(await other.ask('held')).toMatchObject({ held: true });
        await other.ask('release');
      } finally {
        await driver.end();
      }
    }
  }));
