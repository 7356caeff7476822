import { startNodes } from './cluster/control';
import { manual } from './manual';
import { useNamespace, type Namespace } from './namespace';

const FORCE = '--server-side=false --force-replace';
const RECORD = "kubectl get configmap grove-bootstrap --output 'jsonpath={.data.bootstrap}'";

beforeAll(() => startNodes(3));

/** These print a checksum of what no deployment may change, and fail if it is empty. */
const dataOf = (objects: string): string => `kubectl get ${objects} --output json |
  jq --exit-status '[.items[].data | .["ca.crt"] // .] | select(all)' | sha256sum`;
const AUTHORITIES = dataOf('secret/grove-authorities secret/grove-client-tls secret/grove-peer-tls');
const PASSWORD_AND_RECORD = dataOf('secret/grove-superuser configmap/grove-bootstrap');

async function expectAuthoritiesKept(namespace: Namespace, deploy: () => Promise<unknown>): Promise<void> {
  const before = await namespace.run(AUTHORITIES);
  await deploy();
  await namespace.run('kubectl rollout status deployment grove-certificates --timeout=5m');
  await namespace.settled(3);
  await namespace.waitFor(AUTHORITIES, before);
  expect(await namespace.grove('get /hello')).toBe('world');
}

async function expectKept(namespace: Namespace, script: string): Promise<void> {
  const before = await namespace.run(PASSWORD_AND_RECORD);
  await expectAuthoritiesKept(namespace, async () => {
    await namespace.run(script);
    // The pods would soon write a lost bootstrap record again.
    expect(await namespace.run(PASSWORD_AND_RECORD)).toBe(before);
  });
  expect(await namespace.run(PASSWORD_AND_RECORD)).toBe(before);
}

async function install(namespace: Namespace, script: string): Promise<void> {
  await namespace.run(`git archive 380f627a deploy | tar -x -C ${namespace.directory}\n${script}`);
  await namespace.settled(3);
  await namespace.grove('create /hello world');
  await namespace.waitFor(RECORD, 'done');
}

describe('a Helm release of 0.6.0', () => {
  const namespace = useNamespace('forced');

  beforeAll(() => install(namespace, `helm install grove ${namespace.directory}/deploy/helm/grove --set image.tag=380f627a`));

  test.each([
    `helm upgrade grove deploy/helm/grove --reset-values ${FORCE}`,
    'helm3 upgrade grove deploy/helm/grove --force',
    `helm rollback grove ${FORCE}`,
  ])('keeps its CAs, its password and its bootstrap record in `%s`', (script) => expectKept(namespace, script));

  test('admits a client outside the cluster to a NodePort, under the name grove.internal', async () => {
    await namespace.run('helm upgrade grove deploy/helm/grove --set service.type=NodePort --wait');
    const script = `kubectl get secret grove-client-tls --output 'jsonpath={.data.ca\\.crt}' | base64 --decode > ${namespace.directory}/ca.crt
      port=$(kubectl get service grove --output 'jsonpath={.spec.ports[0].nodePort}')
      for address in $(kubectl get nodes node1 node2 node3 --output 'jsonpath={..addresses[?(@.type=="InternalIP")].address}'); do
        timeout 5 openssl s_client -connect $address:$port -CAfile ${namespace.directory}/ca.crt -verify_hostname grove.internal -brief 2>&1 < /dev/null
      done | grep -c 'Verification: OK'`;
    await namespace.waitFor(script, '3');
  });
});

describe('`helm template`', () => {
  const namespace = useNamespace('replaced');
  const template = 'helm template grove deploy/helm/grove';

  beforeAll(() => install(namespace, `${template} | kubectl apply --filename -`));

  test.each(['replace', 'replace --force'])('keeps the CAs, the password and the bootstrap record in `kubectl %s`', (command) =>
    expectKept(namespace, `${template} | kubectl ${command} --filename -`),
  );
});

describe('an installation from the manifests of 0.6.0', () => {
  const PRUNE = 'kubectl apply -k deploy/kubernetes --prune --selector app.kubernetes.io/instance=grove';

  function useInstallation(name: string): Namespace {
    const namespace = useNamespace(name);
    const released = `${namespace.directory}/deploy/kubernetes`;
    beforeAll(() =>
      install(namespace, `sed -i 's/newTag: .*/newTag: 380f627a/' ${released}/kustomization.yaml; kubectl apply -k ${released}`),
    );
    return namespace;
  }

  describe('without the upgrade step', () => {
    const namespace = useInstallation('pruned');

    test('keeps its CAs in an upgrade that prunes, and writes its bootstrap record again', async () => {
      await expectAuthoritiesKept(namespace, () => namespace.run(PRUNE));
      await namespace.waitFor(RECORD, 'done');
    });

    test('keeps its CAs, its password and its bootstrap record in `kubectl replace`', () =>
      expectKept(namespace, 'kubectl replace -k deploy/kubernetes'));
  });

  describe('with the upgrade step', () => {
    const namespace = useInstallation('protected');

    test('also keeps its password in an upgrade that prunes', () =>
      expectKept(namespace, `${manual('upgrades', 'Upgrade on Kubernetes')}\n${PRUNE}`));
  });
});
