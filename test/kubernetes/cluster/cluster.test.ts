/** Checks the test cluster itself, so that a scenario cannot pass merely because an add-on has no effect. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { inside, spawnInside } from './control';

const NAMESPACE = 'cluster-self-test';
const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { version: string };

/** Runs a script in which `k` is kubectl for this file's namespace, and returns its output. */
async function run(script: string, ...objects: readonly object[]): Promise<string> {
  const input = objects.map((object) => JSON.stringify(object)).join('\n');
  const { code, stdout, stderr } = await inside(`k() { kubectl --namespace ${NAMESPACE} "$@"; }\n${script}`, { input, timeoutMs: 120_000 });
  if (code !== 0) throw new Error(`exit code ${code} from: ${script}\n${stderr}`);
  return stdout.trim();
}

beforeAll(() => run(`k create namespace ${NAMESPACE}; k wait --for=create serviceaccount/default`));
afterAll(() => run(`k delete namespace ${NAMESPACE}`));

test('a script receives its input and environment, and reports its exit code', async () => {
  const result = await inside('cat; echo "$WORD" >&2; exit 3', { input: 'in', env: { WORD: 'word' } });
  expect(result).toEqual({ code: 3, stdout: 'in', stderr: 'word\n' });
});

test('killing a script kills its descendants', async () => {
  const child = spawnInside('timeout 600 sleep 600 & echo $!; wait');
  const [pid] = (await once(child.stdout, 'data')) as [Buffer];
  child.kill('SIGKILL');
  await once(child, 'close');
  expect(await run(`ps -o state= -p ${pid.toString().trim()} || true`)).toMatch(/^Z?$/);
});

test('a script that exceeds its timeout has exit code 124', async () => {
  expect((await inside('sleep 600', { timeoutMs: 1000 })).code).toBe(124);
});

test('cert-manager issues and renews a certificate from a self-signed CA', async () => {
  const resource = (kind: string, name: string, spec: object): object => ({
    apiVersion: 'cert-manager.io/v1',
    kind,
    metadata: { name },
    spec,
  });
  await run(
    'k create --filename -',
    resource('Issuer', 'self-signed', { selfSigned: {} }),
    resource('Certificate', 'ca', { isCA: true, commonName: 'ca', secretName: 'ca', issuerRef: { name: 'self-signed' } }),
    resource('Issuer', 'ca', { ca: { secretName: 'ca' } }),
    resource('Certificate', 'leaf', {
      dnsNames: ['leaf'],
      secretName: 'leaf',
      issuerRef: { name: 'ca' },
      duration: '1h',
      renewBefore: '59m50s',
    }),
  );
  const verified = await run(`
    k wait --for=condition=Ready certificate/leaf --timeout 2m >&2
    pem() { k get secret "$1" --output 'jsonpath={.data.tls\\.crt}' | base64 --decode; }
    first=$(pem leaf)
    while [ "$(pem leaf)" = "$first" ]; do sleep 2; done
    pem leaf | openssl verify -CAfile <(pem ca)`);
  expect(verified).toBe('stdin: OK');
});

test('a NetworkPolicy blocks only the pods that it does not allow', async () => {
  const server = "require('http').createServer((_, response) => response.end()).listen(8080)";
  const pod = (name: string, container: object): object => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { name } },
    spec: { terminationGracePeriodSeconds: 0, containers: [{ name, image: `grove:${version}`, ...container }] },
  });
  await run(
    'k create --filename -; k expose pod server --port 8080; k wait --for=condition=Ready pods --all --timeout 2m',
    pod('server', { command: ['node', '--eval', server], readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 } }),
    pod('allowed', { command: ['sleep', 'infinity'] }),
    pod('denied', { command: ['sleep', 'infinity'] }),
  );
  const connects = `connects() { k exec "$1" -- timeout 5 bash -c ': </dev/tcp/server/8080'; }`;
  await run(`${connects}; until connects denied; do sleep 1; done`);

  await run('k create --filename -', {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'server' },
    spec: {
      podSelector: { matchLabels: { name: 'server' } },
      ingress: [{ from: [{ podSelector: { matchLabels: { name: 'allowed' } } }] }],
    },
  });
  const outcomes = await run(`${connects}
    while connects denied; do sleep 1; done
    for name in allowed denied; do connects $name && echo "$name connected" || echo "$name exit code $?"; done`);
  expect(outcomes).toBe('allowed connected\ndenied exit code 124');
});
