import { startNodes } from './cluster/control';
import { startClientPod, underLoad } from './load';
import { manual } from './manual';
import { useNamespace, type Namespace } from './namespace';

beforeAll(() => startNodes(5));

/** Installs the manifests of a release, with this tag of the image and these components. */
async function installRelease(namespace: Namespace, commit: string, tag = '0.1.0', components = ''): Promise<void> {
  await namespace.run(`git archive ${commit} deploy/kubernetes | tar -x -C ${namespace.directory}
    sed -i 's/newTag: .*/newTag: ${tag}/' ${namespace.directory}/deploy/kubernetes/kustomization.yaml
    echo 'components: [${components}]' >> ${namespace.directory}/deploy/kubernetes/kustomization.yaml
    kubectl apply -k ${namespace.directory}/deploy/kubernetes
    kubectl rollout status statefulset grove --timeout=5m`);
  await namespace.grove('--endpoints localhost:7410 create /hello world');
  await startClientPod(namespace);
}

async function upgrade(namespace: Namespace): Promise<void> {
  const peerAddresses = "kubectl exec grove-0 -- grove --endpoints localhost:7410 --json member list | jq -c '[.members[].peerAddress]'";
  const before = await namespace.run(peerAddresses);
  expect(before).toContain('grove-2.grove-peers:7420');
  await namespace.run(`rm -r ${namespace.directory}/deploy; cp -r deploy ${namespace.directory}
    echo 'components: [overlays/insecure]' >> ${namespace.directory}/deploy/kubernetes/kustomization.yaml`);
  await namespace.run(
    `kubectl scale statefulset grove --replicas=0
    kubectl wait pod --for=delete --selector app.kubernetes.io/name=grove --timeout=5m
    kubectl apply -k deploy/kubernetes
    kubectl rollout status statefulset grove --timeout=5m`,
    { cwd: namespace.directory },
  );
  await namespace.settled(3);
  expect(await namespace.clusterId()).toMatch(/^[0-9a-f-]{36}$/);
  expect(await namespace.run(peerAddresses)).toBe(before);
  expect(await namespace.grove('get /hello')).toBe('world');
}

describe('an installation from the manifests of 0.6.0 without TLS', () => {
  const namespace = useNamespace('latest-release');

  test('refuses the base and names the component, with which it upgrades without a failed write', async () => {
    await installRelease(namespace, '380f627a', '380f627a', 'overlays/insecure');
    await underLoad(namespace, { tls: false, json: true }, async () => {
      const before = await namespace.revision();
      const refused = await namespace.attempt(manual('kustomize', 'Deploy'));
      expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('add-the-component-insecure') as string });
      expect(await namespace.revision()).toBe(before);
      await namespace.run(`rm -r ${namespace.directory}/deploy; cp -r deploy ${namespace.directory}; cd ${namespace.directory}
        echo 'components: [overlays/insecure]' >> deploy/kubernetes/kustomization.yaml
        ${manual('kustomize', 'Deploy')}`);
      await namespace.settled(3);
    });
  });

  test('can move to the base, which can be applied repeatedly', async () => {
    await namespace.run(manual('kustomize', 'Optional components'));
    expect(await namespace.grove(`--tls-server-name grove.${namespace.name}.svc get /hello`)).toBe('world');
    const state = async (): Promise<string[]> => [
      await namespace.revision(),
      await namespace.run('kubectl get secrets --output json | jq .items[].data'),
    ];
    const before = await state();
    await namespace.run(manual('kustomize', 'Deploy'));
    expect(await state()).toEqual(before);
  });
});

describe('an installation from the manifests of 1326590', () => {
  const namespace = useNamespace('second-release');

  test('keeps its data and its peer addresses if it is stopped and started with the new version', async () => {
    await installRelease(namespace, '1326590');
    await upgrade(namespace);
    await namespace.waitFor(`kubectl exec grove-0 -- grove member list | grep -c '${namespace.name}.svc:7410'`, '3');
  });

  test('can be taken over by Helm, and then scaled, without a failed write', async () => {
    const id = await namespace.clusterId();
    const refused = await namespace.attempt('helm install grove deploy/helm/grove --take-ownership --set tls.mode=disabled');
    expect(refused.stderr).toContain('Set manifestSelector=true');
    await underLoad(namespace, { tls: false, json: true }, async () => {
      await namespace.run(`${manual('kustomize', 'Switch to Helm').trim()} --set tls.mode=disabled`);
      await namespace.run(manual('kubernetes', 'Scale'));
      await namespace.settled(5);
    });
    expect(await namespace.clusterId()).toBe(id);
  });
});

describe('an installation from the manifests of 8de901c, with their static member list', () => {
  const namespace = useNamespace('first-release');

  test('keeps its data and its peer addresses if it is stopped and started with the new version', async () => {
    await installRelease(namespace, '8de901c');
    await upgrade(namespace);
  });
});

describe('the current manifests with every component', () => {
  const namespace = useNamespace('components');

  test('start, and save a backup over TLS', async () => {
    const components = ['zookeeper', 'cert-manager', 'backup-alert', 'service-account-tokens', 'monitoring', 'network-policy'];
    await namespace.run(`cp -r deploy ${namespace.directory}
      cd ${namespace.directory}/deploy/kubernetes
      sed -i 's/^resources:/&\\n  - backup.yaml/' kustomization.yaml
      echo 'components: [${components.map((name) => `overlays/${name}`).join()}]' >> kustomization.yaml
      sed -i 's/namespace: default/namespace: ${namespace.name}/' overlays/cert-manager/namespace.yaml`);
    await namespace.run(manual('kustomize', 'Deploy'), { cwd: namespace.directory });
    expect(await namespace.grove(`--tls-server-name grove.${namespace.name}.svc check`)).toContain('3 of 3 replicas are up');
    expect(await namespace.run(manual('backup', 'Kubernetes', 0))).toContain('.backup');
  });
});
