import { pause } from '../cluster/until';
import { killNode, startNodes } from './cluster/control';
import { CLIENT_NODE, startApplicationPod, underLoad } from './load';
import { manual } from './manual';
import { report, useNamespace } from './namespace';

const namespace = useNamespace('five-nodes');
const pods = ['grove-0', 'grove-1', 'grove-2'];

beforeAll(() => startNodes(5));

/** Returns the first of these pods that is not on the client's node. */
async function awayFromClient(...candidates: string[]): Promise<{ pod: string; node: string }> {
  for (const pod of candidates) {
    const node = await namespace.nodeOf(pod);
    if (node !== CLIENT_NODE) return { pod, node };
  }
  throw new Error(`${candidates.join(' and ')} share ${CLIENT_NODE}`);
}

const isReady = (pod: string): string => `kubectl get pod ${pod} --output 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'`;

test('the production values spread the replicas across zones', async () => {
  const startMs = performance.now();
  await namespace.run(manual('kubernetes', 'Production'));
  await namespace.grove('create /hello world');
  report(`helm install to first write: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`);
  const nodes = await Promise.all(pods.map((pod) => namespace.nodeOf(pod)));
  const zones = await namespace.run(`kubectl get nodes ${nodes.join(' ')} --output json |
    jq '[.items[].metadata.labels["topology.kubernetes.io/zone"]] | unique | length'`);
  expect(zones).toBe('3');
  await startApplicationPod(namespace);
});

test('scaling from 3 to 5 and back fails no write', async () => {
  await underLoad(namespace, { json: true }, async () => {
    await namespace.run(manual('kubernetes', 'Scale'));
    await namespace.settled(5);
    await namespace.run(manual('kubernetes', 'Scale').replace('replicaCount=5', 'replicaCount=3'));
    await namespace.settled(3);
  });
});

test('a rollout fails no write, and the DNS cache does not delay a restarted pod', async () => {
  await underLoad(namespace, { json: true }, () => namespace.run(manual('kubernetes', 'Restart and upgrade')));
  // Kubernetes records these times in whole seconds, and probes once a second.
  const seconds = await namespace.run(`kubectl get pods ${pods.join(' ')} --output json | jq -c '[.items[].status |
    (.conditions[] | select(.type == "Ready") | .lastTransitionTime | fromdate) - (.containerStatuses[0].state.running.startedAt | fromdate)]'`);
  report(`seconds from container start to Ready: ${seconds}`);
  expect(Math.max(...(JSON.parse(seconds) as number[]))).toBeLessThanOrEqual(5);
  for (const pod of pods) expect(await namespace.run(`kubectl logs ${pod}`)).not.toContain('member move');
});

test('a drain fails no write, and a rollout during the drain keeps the quorum', async () => {
  const { pod, node } = await awayFromClient('grove-0', 'grove-1');
  const [drain = '', uncordon = ''] = manual('kubernetes', 'Drain a node').replaceAll('NODE', node).split('\n');
  await underLoad(namespace, { json: true }, async () => {
    await namespace.run(drain);
    try {
      await namespace.waitFor(`kubectl get pod ${pod} --output 'jsonpath={.status.phase}'`, 'Pending');
      await namespace.run('kubectl rollout restart statefulset grove');
      // The controller terminates the last pod although another one is down.
      const terminating = "kubectl get pod grove-2 --output json | jq '.metadata.deletionTimestamp != null'";
      await namespace.waitFor(terminating, 'true');
      // Longer than an ordinary shutdown may take.
      await pause(25_000);
      expect(await namespace.run(terminating)).toBe('true');
    } finally {
      await namespace.run(uncordon);
    }
    await namespace.settled(3);
  });
});

test('a lost volume is replaced without a failed write', async () => {
  await underLoad(namespace, { json: true }, async () => {
    await namespace.run(manual('kubernetes', 'Replace a lost volume'));
    await namespace.settled(3);
  });
  expect(await namespace.grove('get /hello', 'grove-1')).toBe('world');
});

test("the leader's dead node is replaced without a failed write", async () => {
  const { pod, node } = await awayFromClient('grove-1', 'grove-2');
  await namespace.grove(`leader transfer ${pods.indexOf(pod) + 1}`);
  try {
    await underLoad(namespace, {}, async () => {
      await killNode(Number(node.slice('node'.length)));
      await namespace.waitFor(isReady(pod), 'False');
      await namespace.run(manual('kubernetes', 'Replace a dead node').replace('NODE', node));
      await namespace.run(manual('kubernetes', 'Replace a lost volume').replaceAll('grove-1', pod));
      await namespace.settled(3);
    });
    expect(await namespace.nodeOf(pod)).not.toBe(node);
    expect(await namespace.grove('get /hello', pod)).toBe('world');
  } finally {
    await startNodes(5);
    await namespace.attempt(`kubectl taint node ${node} node.kubernetes.io/out-of-service-`);
  }
});
