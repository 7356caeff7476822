/** Creates and renews the certificates in the Secrets of a Kubernetes installation. See deploy/DESIGN.md. */
import { CliError } from '../errors/cli-error';
import {
  AUTHORITY_DAYS,
  DAY_MS,
  createAuthority,
  expiryOf,
  issue,
  renewAuthority,
  type CertificateRequest,
  type KeyPair,
} from './certificates';

type Texts = Readonly<Record<string, string>>;

export interface Secret {
  readonly data: Texts;
  readonly annotations: Texts;
  /** Merges these keys into the Secret. Fails if the Secret has changed since it was read. */
  update(data: Texts, annotations: Texts): Promise<void>;
}

/** The certificate of one port, and its CA. */
export interface SecretPlan {
  readonly side: 'client' | 'peer';
  /** The Secret for `tls.crt`, `tls.key` and `ca.crt`. */
  readonly secret: string;
  /** Each of these Secrets holds `SIDE.crt` and `SIDE.key`, and no replica can read them. If they differ, the first CA is copied. */
  readonly authoritySecrets: readonly string[];
  readonly names: readonly string[];
  readonly days: number;
}

/** Holds the request that a Secret's certificate was issued for. A certificate without this annotation belongs to someone else. */
const REQUEST_ANNOTATION = 'grove/certificate-request';

/** Brings the Secrets in line with the plan. Returns the expiry of the new certificate, or null if none was needed. */
export async function refreshSecrets(plan: SecretPlan, read: (name: string) => Promise<Secret>): Promise<Date | null> {
  const { side, names, days } = plan;
  const secret = await read(plan.secret);
  const { 'tls.crt': current, 'ca.crt': trusted } = secret.data;
  const issuedFor = secret.annotations[REQUEST_ANNOTATION];
  if (current !== undefined && issuedFor === undefined)
    throw new CliError(
      `the Secret ${plan.secret} holds a certificate from another issuer; set tls.mode=secrets to keep it, or delete the Secret`,
    );
  const authority = await currentAuthority(side, await Promise.all(plan.authoritySecrets.map(read)));
  const usages: CertificateRequest['usages'] = side === 'peer' ? ['serverAuth', 'clientAuth'] : ['serverAuth'];
  const request = { commonName: 'Grove replica', names, usages, days };
  const wanted = JSON.stringify(request);
  if (current !== undefined && issuedFor === wanted && trusted === authority.cert && !isHalfOver(current, days)) return null;
  const { cert, key } = await issue(authority, request);
  await secret.update({ 'tls.crt': cert, 'tls.key': key, 'ca.crt': authority.cert }, { [REQUEST_ANNOTATION]: wanted });
  return expiryOf(cert);
}

async function currentAuthority(side: SecretPlan['side'], secrets: readonly Secret[]): Promise<KeyPair> {
  const [cert, key] = [`${side}.crt`, `${side}.key`];
  const stored = secrets.map(({ data }) => ({ cert: data[cert] ?? '', key: data[key] ?? '' })).find((pair) => pair.cert && pair.key);
  let authority = stored ?? (await createAuthority(`Grove ${side} CA`));
  if (isHalfOver(authority.cert, AUTHORITY_DAYS)) authority = await renewAuthority(authority);
  for (const secret of secrets)
    if (secret.data[cert] !== authority.cert || secret.data[key] !== authority.key)
      await secret.update({ [cert]: authority.cert, [key]: authority.key }, {});
  return authority;
}

function isHalfOver(cert: string, days: number): boolean {
  return expiryOf(cert).getTime() - Date.now() < (days * DAY_MS) / 2;
}
