import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import type { Scenarios } from './scenario';
import { describeScenarios } from './scenario-runner';
import { accessScenarios } from './scenarios/access';
import { chrootScenarios } from './scenarios/chroot';
import { clientNameScenarios } from './scenarios/client-names';
import { coordinationScenarios } from './scenarios/coordination';
import { failoverScenarios } from './scenarios/failover';
import { interoperationScenarios } from './scenarios/interoperation';
import { lockCostScenarios } from './scenarios/lock-cost';
import { lockSessionScenarios } from './scenarios/lock-sessions';
import { lockScenarios } from './scenarios/locks';
import { orderScenarios } from './scenarios/order';
import { queueCostScenarios } from './scenarios/queue-cost';
import { sessionScenarios } from './scenarios/sessions';
import { treeScenarios } from './scenarios/tree';
import { watchScenarios } from './scenarios/watches';
import { startTestClusters } from './test-clusters';

jest.setTimeout(120_000);

/** The failover scenarios come last, so that a replica that they fail to restore cannot affect the other scenarios. */
const table: Scenarios = {
  ...treeScenarios,
  ...accessScenarios,
  ...sessionScenarios,
  ...clientNameScenarios,
  ...watchScenarios,
  ...orderScenarios,
  ...lockScenarios,
  ...lockSessionScenarios,
  ...coordinationScenarios,
  ...lockCostScenarios,
  ...queueCostScenarios,
  ...chrootScenarios,
  ...interoperationScenarios,
  ...failoverScenarios,
};

const authority = new TestAuthority('CN=root');
const [server, user, renewed] = [authority.issue('CN=grove'), authority.issue('CN=di'), authority.issue('CN=renewed')];
const signer = new TestSigner('https://login.example');
const files = writeTempFiles({
  keys: signer.keySet,
  ca: authority.cert,
  'other-ca': new TestAuthority('CN=other').cert,
  cert: server.cert,
  key: server.key,
  'client-cert': user.cert,
  'client-key': user.key,
  'renewed-cert': renewed.cert,
  'renewed-key': renewed.key,
});

describeScenarios(table, () => startTestClusters({ signer, file: (name) => files.file(name) }));

afterAll(() => files.remove());
