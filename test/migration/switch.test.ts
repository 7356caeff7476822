import { buildApplications } from './applications/applications';
import { PAUSE_MAX_MS, switchUnderLoad } from './switch';

const NAME = 'Kafka, SolrCloud and Curator keep their sessions, leaders and writes through a switch from ZooKeeper and back';
const ZNODES = 20_000;

const classPaths = buildApplications();

if ('missing' in classPaths) test.skip(`${NAME} (${classPaths.missing})`, () => undefined);
else {
  test(
    NAME,
    async () => {
      const pauseMs = await switchUnderLoad(classPaths, ZNODES, (line) => process.stderr.write(`    ${line}\n`));
      expect(pauseMs).toBeLessThanOrEqual(PAUSE_MAX_MS);
    },
    900_000,
  );
}
