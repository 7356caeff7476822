import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import type { Scenarios } from './scenario';
import { describeScenarios } from './scenario-runner';
import { accessScenarios } from './scenarios/access';
import { cacheScenarios } from './scenarios/caches';
import { certificateScenarios } from './scenarios/certificates';
import { chrootScenarios } from './scenarios/chroot';
import { clientNameScenarios } from './scenarios/client-names';
import { coordinationScenarios } from './scenarios/coordination';
import { failoverScenarios } from './scenarios/failover';
import { interoperationScenarios } from './scenarios/interoperation';
import { lockCostScenarios } from './scenarios/lock-cost';
import { lockLossScenarios } from './scenarios/lock-loss';
import { lockSessionScenarios } from './scenarios/lock-sessions';
import { lockScenarios } from './scenarios/locks';
import { orderScenarios } from './scenarios/order';
import { queueCostScenarios } from './scenarios/queue-cost';
import { queueScenarios } from './scenarios/queues';
import { reentrancyScenarios } from './scenarios/reentrancy';
import { sessionScenarios } from './scenarios/sessions';
import { treeScenarios } from './scenarios/tree';
import { waitScenarios } from './scenarios/waits';
import { watchScenarios } from './scenarios/watches';
import { startTestClusters } from './test-clusters';

jest.setTimeout(120_000);

/** The failover scenarios come last, so that a replica that they fail to restore cannot affect the other scenarios. */
const table: Scenarios = {
  ...treeScenarios,
  ...accessScenarios,
  ...certificateScenarios,
  ...sessionScenarios,
  ...clientNameScenarios,
  ...watchScenarios,
  ...cacheScenarios,
  ...orderScenarios,
  ...lockScenarios,
  ...reentrancyScenarios,
  ...lockLossScenarios,
  ...waitScenarios,
  ...lockSessionScenarios,
  ...coordinationScenarios,
  ...queueScenarios,
  ...lockCostScenarios,
  ...queueCostScenarios,
  ...chrootScenarios,
  ...interoperationScenarios,
  ...failoverScenarios,
};

const authority = new TestAuthority('CN=root');
const [server, user] = [authority.issue('CN=grove'), authority.issue('CN=di')];
const signer = new TestSigner('https://login.example');
const files = writeTempFiles({
  keys: signer.keySet,
  ca: authority.cert,
  'other-ca': new TestAuthority('CN=other').cert,
  cert: server.cert,
  key: server.key,
  'client-cert': user.cert,
  'client-key': user.key,
});

describeScenarios(table, () => startTestClusters({ authority, signer, file: (name) => files.file(name) }));

afterAll(() => files.remove());
