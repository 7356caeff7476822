// Stores a random superuser password in a Secret, unless that has one. Pods run this concurrently, and only one write succeeds.
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';

const { SECRET_NAME: name, EXISTING_DIGEST: digest, KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
const [NOT_FOUND, CONFLICT] = [404, 409];

/** @type {(file: string) => string} */
const readAccount = (file) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, 'utf8').trim();

/** @type {(patchType?: string, body?: object) => Promise<{ code?: number, metadata: { resourceVersion?: string }, data?: Record<string, string> }>} */
async function request(patchType, body) {
  const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}/api/v1/namespaces/${readAccount('namespace')}/secrets/${name}?fieldManager=grove`;
  const headers = { authorization: `Bearer ${readAccount('token')}`, ...(body && { 'content-type': `application/${patchType}` }) };
  const response = await fetch(url, {
    method: body ? 'PATCH' : 'GET',
    headers,
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(10_000),
  });
  const result = await response.json();
  if (!response.ok && response.status !== (body ? CONFLICT : NOT_FOUND)) throw new Error(result.message);
  return result;
}

try {
  // A pod whose password exists must start without the Kubernetes API.
  while (!digest) {
    const { code, metadata, data } = await request();
    if (code === NOT_FOUND) {
      await request('apply-patch+yaml', {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { ...JSON.parse(process.env.SECRET_METADATA), name },
      });
      continue;
    }
    if (data?.digest) break;
    if (data?.credential) throw new Error('it has a credential but no digest');
    const login = `admin:${randomBytes(16).toString('hex')}`;
    const stringData = { credential: `digest:${login}`, digest: `admin:${createHash('sha1').update(login).digest('base64')}` };
    await request('merge-patch+json', { metadata: { resourceVersion: metadata.resourceVersion }, stringData });
  }
} catch (error) {
  console.error(
    `Cannot store a password in the Secret ${name}: ${(error.cause ?? error).message}. Fix that, or set superuser.existingSecret.`,
  );
  process.exitCode = 1;
}
