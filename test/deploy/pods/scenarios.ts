import type { FakeKubernetes } from './fake-kubernetes';
import type { ClientPod } from './client-pod';

/**
 * Operator actions and failures to run under client load. Each scenario starts with three replicas, except for the scale-down scenario,
 * which starts with five.
 */
export const scenarios = {
  apply: () => Promise.resolve(),
  'scale from 3 to 5': (kubernetes: FakeKubernetes) => {
    kubernetes.scale(5);
    return kubernetes.settled();
  },
  'scale from 5 to 3': (kubernetes: FakeKubernetes) => {
    kubernetes.scale(3);
    return kubernetes.settled();
  },
  'rollout restart': (kubernetes: FakeKubernetes) => {
    kubernetes.restart();
    return kubernetes.settled();
  },
  'drain all nodes at once': async (kubernetes: FakeKubernetes) => {
    await Promise.all(kubernetes.nodes.map((node) => kubernetes.drain(node)));
    await kubernetes.settled();
  },
  'lose the node of the leader with its volume': async (kubernetes: FakeKubernetes) => {
    await kubernetes.loseNode(await kubernetes.nodeOfLeader());
    await kubernetes.settled();
  },
  'scale from 3 to 0 and back': async (kubernetes: FakeKubernetes, clients: ClientPod) => {
    // Pause the clients, as an operator would before stopping a cluster. Sessions and data must survive.
    await clients.order('pause');
    kubernetes.scale(0);
    await kubernetes.settled();
    kubernetes.scale(3);
    await kubernetes.settled();
    await clients.order('resume');
  },
} satisfies Readonly<Record<string, (kubernetes: FakeKubernetes, clients: ClientPod) => Promise<void>>>;

export type ScenarioName = keyof typeof scenarios;
