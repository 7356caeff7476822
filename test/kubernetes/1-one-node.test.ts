import { inside } from './cluster/control';
import { startApplicationPod, underLoad } from './load';
import { manual } from './manual';
import { report, useNamespace } from './namespace';
import { throughForwardedPort } from './port-forward';

const namespace = useNamespace('one-node');

// Only a cluster that was kept from an earlier run has more nodes.
beforeAll(() => inside("kubectl cordon --selector 'kubernetes.io/hostname!=node1'"));
afterAll(() => inside("kubectl uncordon --selector 'kubernetes.io/hostname!=node1'"));

test('the defaults install on one node, accept a write and pass `helm test`', async () => {
  const [install, write, ...checks] = manual('kubernetes', 'Install').split('\n');
  const startMs = performance.now();
  const notes = await namespace.run(`${install}\n${write}`);
  report(`helm install to first write: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`);
  expect(await namespace.run(checks.join('\n'))).toMatch(/Phase: +Succeeded[^]*3 of 3/);
  expect(await namespace.grove('get /hello', 'grove-2')).toBe('world');

  await namespace.grove('rm /hello');
  const commands = notes.split('\n').filter((line) => line.startsWith('  kubectl') && !line.includes('my-app'));
  expect(await namespace.run(commands.join('\n'))).toContain(await namespace.clusterId());
});

test('a rollout on one node fails no write', async () => {
  await startApplicationPod(namespace);
  await underLoad(namespace, { json: true }, () => namespace.run(manual('kubernetes', 'Restart and upgrade')));
});

test('commands need only a forwarded port', async () => {
  const forwarded = (script: string): Promise<string> =>
    throughForwardedPort(namespace, `${manual('kubernetes', 'From your machine', 1)}\n${script}`);
  const output = await forwarded('');
  expect(output).toContain('3 of 3 replicas are up');
  for (const replica of [2, 3]) {
    await forwarded(`grove leader transfer ${replica}`);
    expect(await namespace.grove('leader')).toContain(`replica ${replica} is the leader`);
  }
  expect(await forwarded('grove status; grove top; grove sessions; grove member list')).not.toMatch(/down|unreachable/i);
});

test('a reinstallation keeps the data, and works with existing TLS Secrets', async () => {
  const id = await namespace.clusterId();
  await namespace.run(`helm uninstall grove --wait
    kubectl wait --for=delete pod/grove-0 pod/grove-1 pod/grove-2 --timeout=1m
    helm install grove deploy/helm/grove --set tls.mode=secrets,networkPolicy.enabled=false --wait
    helm test grove`);
  expect([await namespace.grove('get /hello'), await namespace.clusterId()]).toEqual(['world', id]);
});

test('the uninstall commands remove everything', async () => {
  await namespace.run(manual('kubernetes', 'Uninstall'));
  expect(await namespace.run('kubectl get pod,pvc,secret,configmap,service,statefulset --output name | sort | xargs')).toBe(
    'configmap/kube-root-ca.crt pod/client secret/my-app-grove',
  );
});
