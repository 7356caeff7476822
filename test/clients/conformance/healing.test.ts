import { writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { pause } from '../../cluster/until';
import { disruptions } from './healing/disruptions';
import { serviceKinds } from './healing/services';
import { SETTLING_MS, Stage } from './healing/stage';

jest.setTimeout(300_000);

const signer = new TestSigner('https://login.example');
const files = writeTempFiles({ keys: signer.keySet });
const kinds = serviceKinds();
const cases = kinds.flatMap(({ name, objects }) => objects.map((object) => ({ name, object })));
let stage: Stage;

beforeAll(async () => {
  stage = await Stage.start(signer, files.file('keys'));
});

afterAll(async () => {
  await stage.close();
  files.remove();
});

describe.each(Object.entries(disruptions).map(([title, disruption], index) => ({ title, disruption, index })))(
  'after $title, twice in a row',
  ({ disruption, index }) => {
    const outcomes = new Map<string, Promise<void>>();

    beforeAll(async () => {
      const account = stage.accounts[disruption.credential];
      const services = await Promise.all(kinds.map(({ name, start }) => start(stage, account, `/case-${index}/${name}`)));
      for (let round = 0; round < 2; round++) {
        await pause(SETTLING_MS);
        await disruption.run(
          stage,
          services.flatMap(({ pids }) => pids),
        );
        for (const [at, { checks }] of services.entries()) {
          for (const [object, check] of Object.entries(checks)) {
            const key = `${kinds[at]?.name}: ${object}`;
            outcomes.set(
              key,
              (outcomes.get(key) ?? Promise.resolve()).then(() => check(disruption)),
            );
          }
        }
        await Promise.allSettled(outcomes.values());
      }
      await Promise.all(services.map((service) => service.end()));
    });

    test.each(cases)(
      '$name: $object works again',
      ({ name, object }) => outcomes.get(`${name}: ${object}`) ?? Promise.reject(new Error('not run')),
    );
  },
);
