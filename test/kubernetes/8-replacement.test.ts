import { startNodes } from './cluster/control';
import { manual } from './manual';
import { useNamespace, type Namespace } from './namespace';

const FORCE = '--server-side=false --force-replace';

beforeAll(() => startNodes(3));

/** Returns what no deployment may change. The UIDs reveal an object that was deleted and written again. */
function stateOf(namespace: Namespace): Promise<string> {
  return namespace.run(`kubectl get secret/grove-authorities secret/grove-superuser configmap/grove-bootstrap secret/grove-client-tls --output json |
    jq --exit-status '[.items[] | [.metadata.uid, (.data | .["ca.crt"] // .)]] | select(all(.[1]))' | sha256sum`);
}

/** Runs a deployment, and checks the state at once, because the pods would soon write a lost bootstrap record again. */
async function expectKept(namespace: Namespace, script: string): Promise<void> {
  const before = await stateOf(namespace);
  await namespace.run(script);
  expect(await stateOf(namespace)).toBe(before);
  await namespace.run('kubectl rollout status deployment grove-certificates --timeout=5m');
  await namespace.settled(3);
  expect([await stateOf(namespace), await namespace.grove('get /hello')]).toEqual([before, 'world']);
}

async function install(namespace: Namespace, script: string): Promise<void> {
  await namespace.run(`git archive 380f627a deploy | tar -x -C ${namespace.directory}\n${script}`);
  await namespace.settled(3);
  await namespace.grove('create /hello world');
  await namespace.waitFor("kubectl get configmap grove-bootstrap --output 'jsonpath={.data.bootstrap}'", 'done');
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
  const namespace = useNamespace('pruned');
  const released = `${namespace.directory}/deploy/kubernetes`;

  beforeAll(() =>
    install(namespace, `sed -i 's/newTag: .*/newTag: 380f627a/' ${released}/kustomization.yaml; kubectl apply -k ${released}`),
  );

  test('keeps its CAs, its password and its bootstrap record in an upgrade that prunes', () =>
    expectKept(
      namespace,
      `${manual('upgrades', 'Upgrade on Kubernetes')}\nkubectl apply -k deploy/kubernetes --prune --selector app.kubernetes.io/instance=grove`,
    ));

  test('keeps them in `kubectl replace`', () => expectKept(namespace, 'kubectl replace -k deploy/kubernetes'));
});
