/**
 * Implements the hidden `grove tls keep-secrets`, which the Helm chart runs in a pod. NODE_EXTRA_CA_CERTS names the API server's CA, and
 * SECRET_METADATA holds the labels and annotations of new Secrets, in JSON.
 */
import { readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Context } from '../../client/context';
import { CliError, formatError } from '../../errors/cli-error';
import { refreshSecrets, type Secret, type SecretPlan } from '../../tls/certificate-secrets';

const ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';
const CHECK_INTERVAL_MS = 15_000;
const REQUEST_TIMEOUT_MS = 10_000;

interface ApiSecret {
  readonly metadata: { readonly resourceVersion: string; readonly annotations?: Record<string, string> };
  readonly data?: Record<string, string>;
}

/** Each argument is a `SecretPlan` in JSON. An error ends the command, so that it shows in the pod's status, and the kubelet retries. */
export async function keepSecrets({ terminal }: Context, words: readonly string[]): Promise<void> {
  const plans = words.map((word) => JSON.parse(word) as SecretPlan);
  const interruption = new AbortController();
  void terminal.interrupted.then(() => interruption.abort());
  while (!interruption.signal.aborted) {
    for (const plan of plans) {
      const expiry = await refreshSecrets(plan, readSecret);
      if (expiry !== null) terminal.note(`Issued a certificate in the Secret ${plan.secret}, valid until ${expiry.toISOString()}.`);
    }
    await pause(CHECK_INTERVAL_MS, undefined, { signal: interruption.signal }).catch(() => undefined);
  }
}

async function readSecret(name: string): Promise<Secret> {
  const { metadata, data = {} } = await request(name);
  const { resourceVersion } = metadata;
  return {
    data: Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()])),
    annotations: metadata.annotations ?? {},
    update: async (stringData, annotations) => {
      await request(name, { type: 'merge-patch+json', body: { metadata: { resourceVersion, annotations }, stringData } });
    },
  };
}

/** Returns the Secret after the patch. Without a patch, it reads the Secret, and creates an empty one if there is none. */
async function request(name: string, patch?: { readonly type: string; readonly body: object }): Promise<ApiSecret> {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '', SECRET_METADATA: metadata = '{}' } = process.env;
  // The kubelet rotates the token.
  const account = (file: string): string => readFileSync(`${ACCOUNT_DIR}/${file}`, 'utf8').trim();
  try {
    const url = `https://${isIPv6(host) ? `[${host}]` : host}:${port}/api/v1/namespaces/${account('namespace')}/secrets/${name}`;
    const response = await fetch(`${url}?fieldManager=grove`, {
      ...(patch !== undefined && { method: 'PATCH', body: JSON.stringify(patch.body) }),
      headers: { authorization: `Bearer ${account('token')}`, ...(patch && { 'content-type': `application/${patch.type}` }) },
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    const body = (await response.json()) as ApiSecret & { readonly message?: string };
    if (response.status === 404 && patch === undefined) {
      // Unlike a POST, a server-side apply is authorized by the Secret's name.
      const empty = { apiVersion: 'v1', kind: 'Secret', metadata: { ...(JSON.parse(metadata) as object), name } };
      return await request(name, { type: 'apply-patch+yaml', body: empty });
    }
    if (!response.ok) throw new Error(body.message);
    return body;
  } catch (error) {
    const cause = formatError(error instanceof Error ? (error.cause ?? error) : error);
    throw new CliError(`cannot maintain the Secret ${name}: ${cause}; check that the pod's Role can get, create and patch it`);
  }
}
