import { startNodes } from './cluster/control';
import { startApplicationPod, startClientPod, underLoad } from './load';
import { manual } from './manual';
import { useNamespace } from './namespace';
import { throughForwardedPort } from './port-forward';

const namespace = useNamespace('features');
const outside = useNamespace('outside');
const confirmed = { input: 'yes\n' };
let clusterId = '';

beforeAll(() => startNodes(5));

/** Returns a script that prints whether the client pod can open a TCP connection. */
const connects = (host: string, port: number): string => `kubectl exec client -- node -e "
  const done = (result) => () => { console.log(result); process.exit(); };
  require('net').connect(${port}, '${host}').setTimeout(3000).on('connect', done('open')).on('timeout', done('blocked'));"`;

/** Checks that the cluster has three voters, its original ID and the given data, and that clients can write to it. */
async function expectRecovered(data: string): Promise<void> {
  await namespace.grove('--endpoints grove:7410 --tls-ca /tls/ca.crt --auth-file /app/auth put /my-app recovered', 'client');
  // The Service works at once. For 30 s, the DNS cache can still report a pod's old address, or that the pod does not exist.
  for (const pod of ['grove-0', 'grove-1', 'grove-2']) {
    const address = await namespace.run(`kubectl get pod ${pod} --output 'jsonpath={.status.podIP}'`);
    await namespace.waitFor(`kubectl exec client -- getent hosts ${pod}.grove-peers | cut -d ' ' -f 1`, address, 40_000);
  }
  await underLoad(namespace, {}, () => namespace.settled(3));
  for (const pod of ['grove-0', 'grove-1', 'grove-2']) expect(await namespace.grove('get /hello', pod)).toBe(data);
  expect(await namespace.clusterId()).toBe(clusterId);
  expect(await namespace.run('kubectl get pods --output name')).not.toContain('recovery');
}

/** Replaces the volumes of these pods with empty ones, all at the same time. */
async function loseVolumes(...pods: string[]): Promise<void> {
  const claims = pods.map((pod) => `data-${pod}`).join(' ');
  await namespace.run(`kubectl delete pvc ${claims} --wait=false; kubectl delete pod ${pods.join(' ')} --grace-period=1`);
}

describe('with every feature enabled', () => {
  test('the chart installs and passes `helm test`', async () => {
    await namespace.run(manual('kubernetes', 'Features'));
    expect(await namespace.run('helm test grove --logs')).toContain('3 of 3 replicas are up');
    await namespace.grove('create /hello first');
    clusterId = await namespace.clusterId();
    expect(await namespace.run('kubectl get servicemonitor,prometheusrule --output name | wc -l')).toBe('2');
    await Promise.all([startApplicationPod(namespace), startClientPod(outside)]);
  });

  test('clients connect with TLS under every name, and authenticate with a token', async () => {
    const names = ['grove', `grove.${namespace.name}.svc`, `grove-1.grove-peers.${namespace.name}.svc.cluster.local`];
    for (const name of names) {
      const identities = await namespace.grove(`--endpoints ${name}:7410 --tls-ca /tls/ca.crt --token-file /token/token whoami`, 'client');
      expect(identities).toContain(`${namespace.name}/default`);
    }
    expect(await namespace.grove('--tls-server-name localhost get /hello')).toBe('first');
  });

  test('commands work through a forwarded port', async () => {
    const script = manual('kubernetes', 'From your machine', 1);
    expect(await throughForwardedPort(namespace, script)).toContain('3 of 3 replicas are up');
  });

  test('the ZooKeeper port answers over TLS', async () => {
    const response = await namespace.run(`kubectl exec client -- node -e "
      const socket = require('tls').connect(2181, 'grove', { ca: require('fs').readFileSync('/tls/ca.crt') });
      socket.write('ruok');
      socket.on('data', (data) => console.log(String(data)));"`);
    expect(response).toBe('imok');
  });

  test('the NetworkPolicy blocks other namespaces, and the peer port', async () => {
    expect(await namespace.run(connects('grove-0.grove-peers', 7410))).toBe('open');
    expect(await namespace.run(connects('grove-0.grove-peers', 7420))).toBe('blocked');
    expect(await outside.run(connects(`grove.${namespace.name}.svc`, 7410))).toBe('blocked');
  });

  test('the NetworkPolicy lets Prometheus scrape from any namespace, but no other pod', async () => {
    const replica = `grove-0.grove-peers.${namespace.name}.svc`;
    expect(await outside.run(connects(replica, 7430))).toBe('blocked');
    await outside.run('kubectl label pod client app.kubernetes.io/name=prometheus');
    await outside.waitFor(connects(replica, 7430), 'open');
    expect(await outside.run(connects(replica, 7410))).toBe('blocked');
  });

  test('an upgrade keeps the generated password and fails no write', async () => {
    const credential = "kubectl get secret grove-superuser --output 'jsonpath={.data}'";
    const before = await namespace.run(credential);
    await underLoad(namespace, {}, () =>
      namespace.run('helm upgrade grove deploy/helm/grove --reset-then-reuse-values --set settings.sessions-max=2000000 --wait'),
    );
    expect(await namespace.run(credential)).toBe(before);
  });

  test('backups are saved to the volume and to a local file', async () => {
    await underLoad(namespace, {}, async () => {
      expect(await namespace.run(manual('backup', 'Kubernetes', 0))).toContain('.backup');
      await namespace.run(manual('backup', 'Kubernetes', 1), { cwd: namespace.directory });
    });
  });
});

describe('recovery from a surviving volume', () => {
  const recover = (pod: string): string => manual('disaster-recovery', 'Recover from a surviving volume').replace('grove-0', pod);

  test('is refused while the cluster has a quorum', async () => {
    const { code, stderr } = await namespace.attempt(recover('grove-0'), confirmed);
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('has a quorum') as string });
  });

  test('works', async () => {
    await namespace.grove('set /hello second');
    await loseVolumes('grove-1', 'grove-2');
    await namespace.run(recover('grove-0'), confirmed);
    await expectRecovered('second');
  });

  test('deletes no volume if it fails after an earlier success', async () => {
    await namespace.grove('set /hello third', 'grove-2');
    await loseVolumes('grove-0', 'grove-1');
    await namespace.waitFor("kubectl get pod grove-1 --output 'jsonpath={.status.phase}'", 'Running');
    const claims = "kubectl get pvc --output 'jsonpath={.items[*].metadata.uid}'";
    const before = await namespace.run(claims);
    const { code, stderr } = await namespace.attempt(recover('grove-1'), confirmed);
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('--replicas 3') as string });
    expect(await namespace.run(claims)).toBe(before);
  });

  test('works a second time, from another pod', async () => {
    await namespace.run(`${recover('grove-2').trim()} --replicas 3`, confirmed);
    await expectRecovered('third');
  });
});

describe('recovery from a backup', () => {
  const restore = manual('disaster-recovery', 'Restore a nightly backup').trim();
  const nodeOfClaim = (claim: string): Promise<string> =>
    namespace.run(`kubectl get pvc ${claim} --output 'jsonpath={.spec.volumeName}' | cut -d- -f1`);

  test('works if the backup is on a different node from the data volume', async () => {
    const node = await nodeOfClaim('grove-backup');
    if ((await nodeOfClaim('data-grove-0')) === node) {
      await namespace.run(`kubectl cordon ${node}`);
      await loseVolumes('grove-0');
      await namespace.settled(3);
      await namespace.run(`kubectl uncordon ${node}`);
    }
    expect(await nodeOfClaim('data-grove-0')).not.toBe(node);
    expect(await namespace.run(restore, confirmed)).toMatch(new RegExp(`${clusterId}[^]*^saved [^]*Stopping all replicas`, 'm'));
    await expectRecovered('first');
  });

  test('works a second time, after all data volumes are lost', async () => {
    await namespace.grove('set /hello fourth');
    await namespace.run(manual('backup', 'Kubernetes', 0));
    await namespace.run('kubectl scale statefulset grove --replicas=0; kubectl delete pvc data-grove-0 data-grove-1 data-grove-2');
    await namespace.run(`${restore} --replicas 3`, confirmed);
    await expectRecovered('fourth');
  });

  test('refuses a truncated file before it stops anything', async () => {
    const file = `${namespace.directory}/truncated.backup`;
    const { code, stderr } = await namespace.attempt(`head -c -20 ${namespace.directory}/grove.backup > ${file}
      deploy/kubernetes/recover.sh --from-file ${file} --yes`);
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('nothing was changed') as string });
    expect(await namespace.grove('get /hello')).toBe('fourth');
  });

  test('works from a local file onto a new volume', async () => {
    await namespace.run(`deploy/kubernetes/recover.sh --from-file ${namespace.directory}/grove.backup --new-volume --yes`);
    await expectRecovered('first');
  });

  test('leaves a release that Helm can still scale', async () => {
    await namespace.run(manual('kubernetes', 'Scale'));
    await namespace.settled(5);
  });
});
