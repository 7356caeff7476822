import { testSeed } from '@grove/test-kit';
import { withCluster } from '../../cluster/with-cluster';
import { describeSocketFinding, SOCKET_ENVIRONMENT, SocketFuzz } from '../../fuzz/socket-fuzz';

/**
 * The number of random seeds. It is small because this test is part of every test run. Use `npm run fuzz -- --target sockets` to try more
 * seeds.
 */
const SEEDS = 2;
const FIRST_SEED = testSeed();
const INPUTS_EACH = 16;

test(`a replica rejects malformed input on every port and malformed command lines, leaks nothing and keeps serving (seeds from ${FIRST_SEED})`, async () => {
  await withCluster({ name: 'fuzzed-sockets', env: SOCKET_ENVIRONMENT }, async (cluster) => {
    const fuzz = await SocketFuzz.make(cluster, await cluster.follower());
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      const finding = await fuzz.seed(seed, INPUTS_EACH);
      expect(finding === null ? null : describeSocketFinding(finding)).toBeNull();
    }
  });
}, 120_000);
