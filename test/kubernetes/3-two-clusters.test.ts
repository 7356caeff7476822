import { startNodes } from './cluster/control';
import { startClientPod, underLoad } from './load';
import { useNamespace } from './namespace';

const first = useNamespace('first');
const second = useNamespace('second');

// Without TLS, nothing but the cluster ID keeps a client from the wrong cluster.
beforeAll(async () => {
  await startNodes(5);
  await Promise.all([
    first.run('helm install grove deploy/helm/grove --wait --set tls.mode=disabled'),
    second.run('helm install grove deploy/helm/grove --wait --set tls.mode=disabled'),
    startClientPod(first),
    startClientPod(second),
  ]);
});

test('two releases in one namespace share no Service endpoint', async () => {
  await underLoad(first, { tls: false, json: true }, () =>
    first.run('helm install other deploy/helm/grove --wait --set tls.mode=disabled'),
  );
  for (const name of ['grove', 'other-grove']) {
    for (const service of [name, `${name}-peers`]) {
      const pods = await first.run(`kubectl get endpointslices --selector kubernetes.io/service-name=${service} --output json |
        jq -r '[.items[].endpoints[].targetRef.name] | sort | join(" ")'`);
      expect(pods).toBe(`${name}-0 ${name}-1 ${name}-2`);
    }
  }
  expect(await first.clusterId('other-grove-0')).not.toBe(await first.clusterId());
});

test.each(['create /mixed', 'status', 'leader transfer 2'])('`grove %s` refuses endpoints of both releases', async (command) => {
  const { code, stderr } = await first.attempt(`kubectl exec client -- grove --endpoints grove:7410,other-grove:7410 ${command}`);
  expect(code).not.toBe(0);
  expect(stderr).toContain(await first.clusterId());
  expect(stderr).toContain(await first.clusterId('other-grove-0'));
});

test('uninstalling one release does not disturb the other', async () => {
  await underLoad(first, { tls: false, json: true }, () =>
    first.run(`helm uninstall other --wait
      kubectl wait --for=delete pod --selector app.kubernetes.io/instance=other-grove --timeout=1m`),
  );
});

test("a command from another namespace moves only the addressed cluster's leader", async () => {
  const endpoint = `grove.${first.name}.svc:7410`;
  await second.grove('leader transfer 1');
  await underLoad(second, { tls: false, json: true }, () =>
    underLoad(first, { tls: false, json: true }, async () => {
      for (const replica of [2, 3]) {
        await second.grove(`--endpoints ${endpoint} leader transfer ${replica}`, 'client');
        expect(await first.grove('leader')).toContain(`replica ${replica} is the leader`);
        expect(await second.grove('leader')).toContain('replica 1 is the leader');
      }
    }),
  );
  expect(await second.grove(`--endpoints ${endpoint} check`, 'client')).toContain('3 of 3 replicas are up');
});
