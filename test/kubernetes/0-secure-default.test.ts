import { X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import { pause } from '../cluster/until';
import { startClientPod, underLoad, version } from './load';
import { manual } from './manual';
import { useNamespace } from './namespace';

describe('a default installation', () => {
  const namespace = useNamespace('default');
  const anonymous = 'kubectl exec client -- grove --endpoints grove:7410 --timeout 5';
  let notes = '';

  async function expectClosed(): Promise<void> {
    for (const command of ['get /', 'create /intruder']) {
      expect((await namespace.attempt(`${anonymous} --tls-ca /tls/ca.crt ${command}`)).stderr).toMatch(/NOAUTH|AUTHFAILED/);
    }
  }

  test('refuses an anonymous pod, and passes `helm test`', async () => {
    notes = await namespace.run(manual('kubernetes', 'Install'));
    expect(notes).toMatch(/Phase: +Succeeded[^]*3 of 3/);
    await startClientPod(namespace);
    expect((await namespace.attempt(`${anonymous} get /hello`)).stderr).toContain('requires TLS');
    await expectClosed();
    const dial = `require('net').connect(7420, 'grove-0.grove-peers').setTimeout(3000)
      .on('connect', () => process.exit(1)).on('timeout', () => process.exit(0))`;
    await namespace.run(`kubectl exec client -- node -e "${dial}"`);
  });

  test('admits an application that follows the install notes, to its own subtree', async () => {
    const [, commands = '', snippet = ''] = /a subtree:\n\n(.*?)\n\nThen add this to its pod:\n\n(.*?)\n\n/s.exec(notes) ?? [];
    expect(commands.split('\n')).toHaveLength(2);
    await namespace.run(commands);
    const { containers, volumes } = parse(snippet) as { containers: [object]; volumes: object[] };
    const container = {
      ...containers[0],
      image: `grove:${version}`,
      command: ['tini', '--', 'sleep', 'infinity'],
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    };
    const spec = { containers: [container], volumes, securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } } };
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'my-app' }, spec });
    await namespace.run('kubectl create --filename - && kubectl wait --for=condition=Ready pod/my-app --timeout=2m', { input });
    await namespace.grove('create /my-app mine', 'my-app');
    expect(await namespace.grove('get /my-app', 'my-app')).toBe('mine');
    expect((await namespace.attempt('kubectl exec my-app -- grove get /hello')).stderr).toContain('NOAUTH');
  });

  test('renews certificates with a short lifetime without a failed write', async () => {
    await namespace.run('kubectl delete pod client');
    await startClientPod(namespace);
    await underLoad(namespace, { json: true }, async () => {
      const before = await namespace.revision();
      await namespace.run('helm upgrade grove deploy/helm/grove --set tls.lifetimeMinutes=5 --wait');
      await namespace.waitFor("kubectl get secret grove-peer-tls --output json | grep -c 'days.*:0[.]00'", '1');
      const pem = await namespace.run("kubectl get secret grove-peer-tls --output 'jsonpath={.data.tls\\.crt}' | base64 --decode");
      await pause(Date.parse(new X509Certificate(pem).validTo) + 1_000 - Date.now());
      expect(await namespace.revision()).toBe(before);
      for (const pod of ['grove-0', 'grove-1', 'grove-2']) {
        const log = await namespace.run(`kubectl logs ${pod}`);
        expect(log).not.toContain('has expired');
        for (const side of ['client', 'peer']) expect(log.split(`reloaded the ${side} certificates`).length).toBeGreaterThan(2);
      }
      // New connections of both kinds, after the first short certificates have expired.
      await namespace.run('kubectl delete pod grove-2');
      await namespace.settled(3);
      await namespace.grove('set /my-app renewed', 'my-app');
    });
    await namespace.run('helm upgrade grove deploy/helm/grove --reset-values --wait');
  });

  test('starts no empty cluster after all volumes are deleted, even if it is installed again, and can be restored', async () => {
    const id = await namespace.clusterId();
    await namespace.run(`kubectl exec grove-0 -- grove backup save - > ${namespace.directory}/grove.backup
      helm uninstall grove --wait
      kubectl delete pod grove-test --ignore-not-found
      kubectl delete pvc --all
      helm install grove deploy/helm/grove`);
    await namespace.waitFor("kubectl get pods grove-0 grove-1 grove-2 --output 'jsonpath={..phase}'", 'Running Running Running');
    await namespace.waitFor('kubectl logs grove-0 | grep -c "no empty cluster is started"', '1');
    expect((await namespace.attempt('kubectl exec grove-0 -- grove init')).stderr).toContain('kubernetes.md#initialization');
    for (const pod of ['grove-0', 'grove-1', 'grove-2']) expect(await namespace.clusterId(pod)).toBe('null');

    await namespace.run(`deploy/kubernetes/recover.sh --from-file ${namespace.directory}/grove.backup --yes`);
    expect([await namespace.clusterId(), await namespace.grove('get /hello')]).toEqual([id, 'world']);
    await namespace.grove('set /my-app restored', 'my-app');
    await expectClosed();
  });

  test('starts an empty, closed cluster on purpose', async () => {
    await namespace.run(manual('kubernetes', 'Initialization'));
    expect((await namespace.attempt('kubectl exec grove-0 -- grove get /hello')).stderr).toContain('NONODE');
    await expectClosed();
  });
});

describe.each([
  ['Helm', (chart: string, options: string) => `helm upgrade --install grove ${chart} ${options}`],
  ['`helm template`', (chart: string, options: string) => `helm template grove ${chart} ${options} | kubectl apply --filename -`],
])('an installation of 0.6.0 without TLS, with %s', (tool, deploy) => {
  const namespace = useNamespace('plaintext');
  const upgrade = (options: string): string => deploy('deploy/helm/grove', options);

  test('refuses the upgrade and names the value, with which it upgrades without a failed write', async () => {
    await namespace.run(`git archive 380f627a deploy/helm/grove | tar -x -C ${namespace.directory}
      ${deploy(`${namespace.directory}/deploy/helm/grove`, '--set image.tag=380f627a,tls.mode=disabled')}`);
    await namespace.settled(3);
    await namespace.grove('create /hello world');
    await startClientPod(namespace);
    await underLoad(namespace, { tls: false, json: true }, async () => {
      const before = await namespace.revision();
      const refused = await namespace.attempt(upgrade('--set image.tag='));
      expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('tls.mode=disabled') as string });
      expect(await namespace.revision()).toBe(before);
      await namespace.run(upgrade('--set tls.mode=disabled'));
      await namespace.settled(3);
    });
    expect(await namespace.run("kubectl get pods grove-0 --output 'jsonpath={.spec.containers[0].image}'")).toBe(`grove:${version}`);
    expect(await namespace.run("kubectl get configmap grove-bootstrap --output 'jsonpath={.data.bootstrap}'")).toBe('done');
  });

  test('moves to TLS in two rollouts', async () => {
    const rollout = async (step: number): Promise<void> => {
      const script = manual('kubernetes', 'Enable TLS later', step);
      const values = script.match(/--set \S+/g)?.join(' ') ?? '';
      await namespace.run(tool === 'Helm' ? script : upgrade(`--set networkPolicy.enabled=false ${values}`));
      await namespace.settled(3);
    };
    await underLoad(namespace, { tls: false }, async () => {
      if (tool === 'Helm') {
        expect((await namespace.attempt(upgrade('--set tls.allowPlaintext.clients=true'))).stderr).toContain('networkPolicy.enabled');
        const withoutPeers = upgrade('--set tls.allowPlaintext.clients=true,networkPolicy.enabled=false');
        expect((await namespace.attempt(withoutPeers)).stderr).toContain('tls.allowPlaintext.peers=true');
      } else await namespace.run(manual('kubernetes', 'GitOps', 1));
      await rollout(0);
    });
    await namespace.waitFor('kubectl exec client -- ls /tls', 'ca.crt');
    await underLoad(namespace, {}, () => rollout(1));
    expect(await namespace.grove('get /hello')).toBe('world');
  });
});
