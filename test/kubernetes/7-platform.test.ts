import { startNodes } from './cluster/control';
import { startApplicationPod, underLoad, version } from './load';
import { manual } from './manual';
import { useNamespace, type Namespace } from './namespace';

const PASSWORD_CHANGE = "Change the superuser's password";
const UPGRADE = 'helm upgrade grove deploy/helm/grove';
const credential = "kubectl get secret grove-superuser --output 'jsonpath={.data.credential}' | base64 --decode";
const podIds = "kubectl get pods grove-0 grove-1 grove-2 --output 'jsonpath={.items[*].metadata.uid}'";

beforeAll(() => startNodes(5));

/** Checks that the data is intact, and that the backup and the commands in a pod can authenticate to every replica. */
async function expectOperable(namespace: Namespace): Promise<void> {
  expect(await namespace.grove('get /hello')).toBe('world');
  expect(await namespace.run(manual('backup', 'Kubernetes', 0))).toContain('.backup');
  expect(await namespace.grove('check')).toContain('3 of 3 replicas are up');
}

async function isSuperuser(namespace: Namespace, auth: string): Promise<boolean> {
  const { code, stderr } = await namespace.attempt(`kubectl exec grove-0 -- env GROVE_AUTH=${auth} grove backup save - > /dev/null`);
  // A closed cluster refuses the login, and an open one refuses the command.
  if (code !== 0) expect(stderr).toMatch(/AUTHFAILED|superuser/);
  return code === 0;
}

describe('`helm template | kubectl apply`', () => {
  const namespace = useNamespace('gitops');
  const apply = (options = ''): string => manual('kubernetes', 'GitOps').replace(' | ', ` ${options} | `);

  test('can be repeated without changing the password or restarting a pod', async () => {
    await namespace.run(apply());
    await namespace.grove('create /hello world');
    const before = await namespace.run(`${credential}; ${podIds}`);
    expect(before).toMatch(/^digest:admin:\w{32}/);
    await namespace.run(apply() + apply().replace('helm', 'helm3') + apply().replace('kubectl apply', '$& --server-side'));
    expect(await namespace.run(`${credential}; ${podIds}`)).toBe(before);
    await expectOperable(namespace);
  });

  test("lets HTTP clients read under the Services' names", async () => {
    const password = await namespace.grove('access user add reader');
    await namespace.grove('access grant /hello user:reader read');
    const hosts = [`grove.${namespace.name}`, 'grove-1.grove-peers', `grove-1.grove-peers.${namespace.name}`];
    for (const host of hosts) {
      const program = `fetch('https://${host}:7410/v1/nodes/hello', { headers: { authorization: 'Basic ' + btoa('reader:${password}') } }).then((response) => response.text()).then(console.log)`;
      expect(await namespace.run(`kubectl exec grove-0 -- env NODE_EXTRA_CA_CERTS=/etc/grove/client-tls/ca.crt node -e "${program}"`)).toBe(
        'world',
      );
    }
  });

  test('fails after a rename, and starts no empty cluster', async () => {
    const refused = await namespace.attempt(apply('--set fullnameOverride=renamed,resources.requests.cpu=10m'));
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('name-cannot-change') as string });
    await namespace.waitFor('kubectl logs renamed-0 --container check-name | grep -c "The release has: grove."', '1');
    await namespace.run('kubectl delete all,pvc,configmap --selector app.kubernetes.io/instance=renamed');
    expect(await namespace.grove('get /hello')).toBe('world');
  });

  test('changes the password without a failed write', async () => {
    const previous = await namespace.run(credential);
    await startApplicationPod(namespace);
    await namespace.run(manual('kubernetes', PASSWORD_CHANGE, 0));
    await underLoad(namespace, { json: true }, () => namespace.run(apply('--set superuser.existingSecret=grove-superuser-2')));
    expect(await isSuperuser(namespace, previous)).toBe(false);
    await expectOperable(namespace);
  });
});

describe('required client certificates, from an existing issuer', () => {
  const namespace = useNamespace('mutual-tls');

  test("admit the chart's backup, test and commands, but no client without a certificate", async () => {
    await namespace.run(`helm template ca deploy/helm/grove --set tls.mode=cert-manager,networkPolicy.enabled=false \\
        --show-only templates/certificates.yaml | kubectl apply -f -
      helm install grove deploy/helm/grove --wait --set networkPolicy.enabled=false \\
        --set backup.enabled=true,tls.mode=cert-manager,tls.issuerRef.name=ca-grove-clients`);
    await namespace.grove('create /hello world');
    const withoutCertificate = 'kubectl exec grove-0 -- env -u GROVE_TLS_CERT -u GROVE_TLS_KEY grove --timeout 3 get /hello';
    expect(await namespace.run(withoutCertificate)).toBe('world');
    await namespace.run(manual('kubernetes', 'Require client certificates'));
    expect((await namespace.attempt(withoutCertificate)).stderr).toContain('certificate');
    expect(await namespace.grove('status')).toContain(await namespace.clusterId());
    await expectOperable(namespace);
    await namespace.run('helm test grove');
  });

  test('do not prevent a recovery', async () => {
    await namespace.grove('set /hello changed');
    await namespace.run('deploy/kubernetes/recover.sh --from-backup latest --yes');
    expect(await namespace.grove('get /hello')).toBe('world');
  });
});

describe('the resize policy', () => {
  const namespace = useNamespace('resize');

  test('is accepted by Kubernetes', async () => {
    await namespace.run('helm install grove deploy/helm/grove --wait --set backup.enabled=true');
    await namespace.grove('create /hello world');
    await expectOperable(namespace);
  });

  test('makes a replica follow an in-place resize', async () => {
    await namespace.run(manual('kubernetes', 'Resize the memory in place'));
    const program = "fetch('http://localhost:7430/metrics').then((response) => response.text()).then(console.log)";
    const limitInGib = (pod: string): string =>
      `kubectl exec ${pod} -- node -e "${program}" | awk '/^grove_memory_max_bytes/ { printf "%.1f", $2 / 2^30 }'`;
    await namespace.waitFor(limitInGib('grove-2'), '1.8');
    expect(await namespace.run(limitInGib('grove-1'))).toBe('0.5');
    await namespace.settled(3);
  });

  test('does not prevent a recovery', async () => {
    await namespace.grove('set /hello changed');
    await namespace.run('bash deploy/kubernetes/recover.sh --from-backup latest --yes');
    expect(await namespace.grove('get /hello')).toBe('world');
  });
});

describe.each([
  ['helm3', '--reuse-values'],
  ['helm', '--reset-then-reuse-values'],
])('an installation from the chart of 380f627a, with %s', (helm, reuse) => {
  const namespace = useNamespace('previous-release');
  const run = (script: string): Promise<string> => namespace.run(script.replaceAll(/\bhelm /g, `${helm} `));

  test(`upgrades with ${reuse}, keeps its password and fails no write`, async () => {
    const chart = `${namespace.directory}/deploy/helm/grove`;
    await run(`git archive 380f627a deploy/helm/grove | tar -x -C ${namespace.directory}
      helm install grove ${chart} --values ${chart}/values-production.yaml --wait \\
        --set tls.mode=cert-manager,zookeeper.enabled=true,monitoring.enabled=true,networkPolicy.enabled=true,image.tag=380f627a`);
    await namespace.grove('create /hello world');
    const before = [await run(credential), await namespace.clusterId()];
    await expect(run(`${UPGRADE} ${reuse} --set fullnameOverride=renamed`)).rejects.toThrow('set fullnameOverride=grove.');
    await startApplicationPod(namespace);
    await underLoad(namespace, {}, async () => {
      await run(`${UPGRADE} ${reuse} --set image.tag= --wait`);
      await namespace.grove('member raise');
    });
    expect(await namespace.grove('--version')).toContain(version);
    expect([await run(credential), await namespace.clusterId()]).toEqual(before);
    await expectOperable(namespace);
  });

  test('changes its password, and rolls that back', async () => {
    const previous = await run(credential);
    await underLoad(namespace, {}, () => run(manual('kubernetes', PASSWORD_CHANGE, 0) + manual('kubernetes', PASSWORD_CHANGE, 1)));
    expect(await isSuperuser(namespace, previous)).toBe(false);
    await expectOperable(namespace);
    await run('helm rollback grove --wait');
    expect(await isSuperuser(namespace, previous)).toBe(true);
  });

  test('requests larger volumes without restarting a pod', async () => {
    const before = await run(podIds);
    await run(`kubectl patch storageclass local --patch '{"allowVolumeExpansion": true}'`);
    await underLoad(namespace, {}, () => run(manual('kubernetes', 'Grow the volumes')));
    await namespace.settled(3);
    expect(await run("kubectl get statefulset grove --output 'jsonpath={..requests.storage}{..storageClassName}'")).toBe('50Gi');
    expect(await run(podIds)).toBe(before);
  });
});
