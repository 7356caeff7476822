/** A client pod, and the write load that it runs during an operation. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { spawnInside } from './cluster/control';
import { manual } from './manual';
import { report, type Namespace } from './namespace';

export const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { readonly version: string };

/** The node of the client pod. Tests must not drain or kill it. */
export const CLIENT_NODE = 'node1';

export interface LoadOptions {
  /** Name of the installation. Default: grove. */
  readonly name?: string;
  /** Default: true. */
  readonly tls?: boolean;
  /** Also write with JSON calls that are never retried. Only graceful operations can be expected not to fail these. */
  readonly json?: boolean;
}

interface WriterResult {
  readonly client: string;
  readonly acknowledged: number;
  /** The number of writes that the cluster applied, or the error that prevented reading it. */
  readonly applied: number | string;
  readonly failures: readonly string[];
  readonly slowestMs: number;
}

/** Creates the user `my-app` as the manual does, and starts the client pod with its password. */
export async function startApplicationPod(namespace: Namespace): Promise<void> {
  await namespace.run(manual('kubernetes', 'Connect an application'));
  await startClientPod(namespace);
}

/** Starts the pod `client`, with a service account token in /token. If their Secrets exist, /tls has `ca.crt` and /app has `auth`. */
export async function startClientPod(namespace: Namespace): Promise<void> {
  const container = {
    name: 'client',
    image: `grove:${version}`,
    command: ['tini', '--', 'sleep', 'infinity'],
    resources: { requests: { cpu: '100m' } },
    volumeMounts: ['token', 'tls', 'app'].map((name) => ({ name, mountPath: `/${name}` })),
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const spec = {
    nodeName: CLIENT_NODE,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: [
      { name: 'token', projected: { sources: [{ serviceAccountToken: { audience: 'grove', path: 'token' } }] } },
      { name: 'app', secret: { secretName: 'my-app-grove', optional: true } },
      { name: 'tls', secret: { secretName: 'grove-client-tls', optional: true, items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    ],
  };
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec });
  await namespace.run('kubectl create --filename - && kubectl wait --for=condition=Ready pod/client --timeout=2m', { input });
  await namespace.run(`kubectl exec --stdin client -- sh -c 'cat > /tmp/writers.cjs' < ${join(__dirname, 'writers.cjs')}`);
}

/** Runs an operation while the client pod writes, and checks that no write failed, was lost or was applied twice. */
export async function underLoad(namespace: Namespace, options: LoadOptions, operation: () => Promise<unknown>): Promise<void> {
  const trust = options.tls === false ? '' : 'env NODE_EXTRA_CA_CERTS=/tls/ca.crt';
  const load = spawnInside(namespace.script(`kubectl exec --stdin client -- ${trust} node /tmp/writers.cjs '${JSON.stringify(options)}'`));
  let stdout = '';
  let stderr = '';
  load.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  load.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const closed = once(load, 'close');
  try {
    await Promise.race([once(load.stdout, 'data'), closed]);
    expect({ stdout, stderr }).toEqual({ stdout: 'writing\n', stderr: '' });
    await operation();
  } finally {
    load.stdin.on('error', () => undefined).end();
    await closed;
  }
  expect(stderr).toBe('');
  const results = JSON.parse(stdout.slice('writing\n'.length)) as readonly WriterResult[];
  report(results.map((each) => `${each.client}: ${each.acknowledged} writes, slowest ${each.slowestMs} ms`).join('; '));
  for (const { client, acknowledged, applied, failures } of results) {
    expect({ client, failures: failures.slice(0, 5), applied }).toEqual({ client, failures: [], applied: acknowledged });
    expect(acknowledged).toBeGreaterThan(0);
  }
}
