import { readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { SeededRandom } from '@grove/test-kit';
import { writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { pause } from '../../cluster/until';
import { disruptions } from './healing/disruptions';
import { serviceKinds } from './healing/services';
import { SETTLING_MS, Stage } from './healing/stage';

const DURATION_MS = 20 * 60_000;
const seed = Number(process.env['GROVE_TEST_SEED'] ?? 1);

/** The growth that counts as level, from the second quarter of the run to the last. Heaps reach their working size in the first. */
const ALLOWED = { memoryMiB: { factor: 1.15, plus: 8 }, threads: { factor: 1, plus: 4 }, sockets: { factor: 1, plus: 3 } };

type Usage = Record<keyof typeof ALLOWED, number>;

function usageOf(pids: readonly number[]): Usage {
  const usage = { memoryMiB: 0, threads: 0, sockets: 0 };
  for (const pid of pids) {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const field = (name: string): number => Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(status)?.[1] ?? 0);
    usage.memoryMiB += Math.round((field('VmRSS') + field('VmSwap')) / 1_024);
    usage.threads += field('Threads');
    usage.sockets += readdirSync(`/proc/${pid}/fd`).filter((descriptor) => isSocket(`/proc/${pid}/fd/${descriptor}`)).length;
  }
  return usage;
}

function isSocket(link: string): boolean {
  try {
    return readlinkSync(link).startsWith('socket:');
  } catch {
    // The descriptor was closed after it was listed.
    return false;
  }
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? NaN;
}

// The memory of Go's race detector is several times the client's, and grows while the client's stays level.
const kinds = serviceKinds(false);

(process.platform === 'linux' ? test : test.skip)(
  `services work after each of many random disruptions, and their resources stay level (seed ${seed})`,
  async () => {
    const signer = new TestSigner('https://login.example');
    const files = writeTempFiles({ keys: signer.keySet });
    const stage = await Stage.start(signer, files.file('keys'));
    const starting = (['password', 'token'] as const).flatMap((credential) =>
      kinds.map(async ({ name, start }) => ({
        name: `${name} with a ${credential}`,
        credential,
        service: await start(stage, stage.accounts[credential], `/${credential}/${name}`),
        samples: [] as Usage[],
      })),
    );
    const members = await Promise.all(starting);
    try {
      const random = new SeededRandom(seed);
      for (const endMs = performance.now() + DURATION_MS; performance.now() < endMs;) {
        await pause(SETTLING_MS);
        for (const { service, samples } of members) samples.push(usageOf(service.pids));
        const [title, disruption] = random.pick(Object.entries(disruptions));
        await disruption.run(
          stage,
          members.flatMap(({ service }) => service.pids),
        );
        const checks = members.flatMap(({ name, credential, service }) =>
          Object.entries(service.checks).map(([object, check]) =>
            check({ ...disruption, endsSessions: disruption.endsSessions && credential === disruption.credential }).catch(
              (cause: unknown) => {
                throw new Error(`${name}: ${object} does not work after ${title}`, { cause });
              },
            ),
          ),
        );
        await Promise.all(checks);
      }
      const growth = members.flatMap(({ name, samples }) =>
        (Object.keys(ALLOWED) as (keyof Usage)[]).map((resource) => {
          const quarter = (index: number): number =>
            median(samples.slice((samples.length * index) / 4, (samples.length * (index + 1)) / 4).map((sample) => sample[resource]));
          const { factor, plus } = ALLOWED[resource];
          return { name, resource, early: quarter(1), late: quarter(3), isLevel: quarter(3) <= quarter(1) * factor + plus };
        }),
      );
      const lines = growth.map(({ name, resource, early, late }) => `${name}: ${resource} ${early} -> ${late}`);
      process.stderr.write(`${members[0]?.samples.length} disruptions\n${lines.join('\n')}\n`);
      expect(growth.filter(({ isLevel }) => !isLevel)).toEqual([]);
    } finally {
      await Promise.allSettled(members.map(({ service }) => service.end()));
      await stage.close();
      files.remove();
    }
  },
  DURATION_MS + 10 * 60_000,
);
