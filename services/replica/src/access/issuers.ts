import { readFile } from 'node:fs/promises';
import type { RequestOptions } from 'node:https';
import { join } from 'node:path';
import { urlToHttpOptions } from 'node:url';
import { proxyFor, type Environment } from '@grove/platform/proxy-selection';
import { trustAnchors } from '@grove/platform/trust-anchors';
import { isSafeSource, parseKeySet, type TokenSettings } from '../configuration/access';
import { httpGet } from '../connections/http-get';
import { claimAt, hasMalformedParent, isClaimOmitted, isEmailVerified } from './claims';
import { tunnelOptions } from './https-proxy';
import { SavedKeys, type KeySet } from './saved-keys';

const TIMEOUT_MS = 5_000;
const BODY_BYTES_MAX = 1024 * 1024;
const DISCOVERY_PATH = '/.well-known/openid-configuration';
/** How often signing keys are reloaded from a file or from the issuer's server. A revoked key is still accepted until the next reload. */
const REFRESH_MS = { file: 2_000, server: 60_000 };
const NAME = /^\P{Cc}{1,1000}$/u;

/** A token issuer: how to load its keys, and how to map its claims to identities. */
export interface Issuer {
  /** The issuer's `iss` value, or null if it is known only after `load`. */
  readonly name: string | null;
  readonly refreshMs: number;
  /** On-disk copy of the issuer's keys, or null if the keys are not saved across restarts. */
  readonly saved: SavedKeys | null;
  load(): Promise<KeySet>;
  /** Returns true if a token whose `iss` is not the issuer's name should be verified with its keys. The claims are not verified yet. */
  mayHaveIssued(claims: Readonly<Record<string, unknown>>): boolean;
  /** Returns the token's identities as `scheme:id`, with the subject first, or an error message if the claims are invalid. */
  identitiesOf(claims: Readonly<Record<string, unknown>>): string[] | string;
}

export interface IssuerDeps {
  /** Directory in which fetched signing keys are saved. If absent, the keys are not saved. */
  readonly dataDir?: string;
  /** Environment variables from which HTTPS_PROXY and NO_PROXY are read. By default, no proxy is used. */
  readonly environment?: Environment;
}

type Get = (url: string) => Promise<Buffer>;

export function createIssuers({ oidc, kubernetes }: TokenSettings, deps: IssuerDeps): Issuer[] {
  return [...(kubernetes === null ? [] : [kubernetesIssuer(kubernetes, deps)]), ...(oidc === null ? [] : [oidcIssuer(oidc, deps)])];
}

function oidcIssuer(
  { issuer: name, keysFile, nameClaim, groupsClaim }: NonNullable<TokenSettings['oidc']>,
  { dataDir, environment = {} }: IssuerDeps,
): Issuer {
  const getPublic: Get = (url) => getThroughProxy(url, environment);
  return {
    name,
    saved: dataDir === undefined || keysFile !== null ? null : new SavedKeys(dataDir, 'oidc', name),
    refreshMs: keysFile === null ? REFRESH_MS.server : REFRESH_MS.file,
    async load() {
      if (keysFile !== null) return { name, keys: parseKeySet(await readFile(keysFile)) };
      const { issuer, jwks_uri: url } = await discover(name.replace(/\/$/, ''), getPublic);
      if (issuer !== name) throw new Error(`the issuer identifies itself as ${issuer}; set --token-issuer to exactly this value`);
      if (typeof url !== 'string' || !isSafeSource(url)) throw new Error("the issuer's jwks_uri must start with https://");
      return { name, keys: parseKeySet(await getPublic(url)) };
    },
    mayHaveIssued: () => false,
    identitiesOf(claims) {
      const own = claimAt(claims, nameClaim);
      const groups = [claimAt(claims, groupsClaim) ?? []].flat();
      if (!isName(own)) return `the token's ${nameClaim} claim is missing or is not a valid name`;
      if (nameClaim === 'email' && !isEmailVerified(claims)) return 'the email address in the token is not verified';
      // Reject a token whose group list is incomplete, because the caller could otherwise bypass a deny rule for one of the missing groups.
      if (isClaimOmitted(claims, groupsClaim))
        return `the issuer omitted the ${groupsClaim} claim from the token (indicated by _claim_names or hasgroups), usually because the user is in too many groups; configure the issuer to send only the groups assigned to this application`;
      if (!groups.every(isName) || hasMalformedParent(claims, groupsClaim))
        return `the token's ${groupsClaim} claim is not a list of names`;
      return [`oidc:${own}`, ...groups.map((group) => `group:${group}`)];
    },
  };
}

/**
 * Creates the issuer for Kubernetes service account tokens. The signing keys are fetched from the API server. Every service account may
 * read these keys, so the pod needs no RBAC role. No proxy is used, because the API server is inside the Kubernetes cluster.
 */
function kubernetesIssuer({ url, accountDir }: NonNullable<TokenSettings['kubernetes']>, { dataDir }: IssuerDeps): Issuer {
  return {
    name: null,
    saved: dataDir === undefined ? null : new SavedKeys(dataDir, 'kubernetes', url),
    refreshMs: REFRESH_MS.server,
    async load() {
      const token = await readFile(join(accountDir, 'token'), 'utf8');
      const ca = trustAnchors(await readFile(join(accountDir, 'ca.crt')));
      const options = { ca, headers: { authorization: `Bearer ${token.trim()}` } };
      const getAsPod: Get = (address) => get(address, options);
      return { name: (await discover(url, getAsPod)).issuer, keys: parseKeySet(await getAsPod(`${url}/openid/v1/jwks`)) };
    },
    // An API server can have several issuer names, which share its keys. Discovery reports only the first.
    mayHaveIssued: ({ sub }) => isName(sub) && sub.startsWith('system:serviceaccount:'),
    identitiesOf({ sub }) {
      const [, namespace, account] = (isName(sub) && /^system:serviceaccount:([a-z0-9-]+):([a-z0-9.-]+)$/.exec(sub)) || [];
      return account === undefined ? "the token's subject is not a service account" : [`k8s:${namespace}/${account}`, `k8s:${namespace}/*`];
    },
  };
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && NAME.test(value);
}

async function discover(base: string, getDocument: Get): Promise<{ readonly issuer: string; readonly jwks_uri: unknown }> {
  const { issuer, jwks_uri } = JSON.parse((await getDocument(base + DISCOVERY_PATH)).toString()) as Record<string, unknown>;
  if (typeof issuer !== 'string') throw new Error(`${base}${DISCOVERY_PATH} has no "issuer" field`);
  return { issuer, jwks_uri };
}

async function getThroughProxy(url: string, environment: Environment): Promise<Buffer> {
  const proxy = new URL(url).protocol === 'https:' ? proxyFor(new URL(url), environment) : null;
  if (proxy === null) return get(url);
  try {
    return await get(url, await tunnelOptions(proxy, TIMEOUT_MS));
  } catch (error) {
    throw new Error(
      `${(error as Error).message} (the request used the proxy ${proxy.host}; to bypass the proxy, add the issuer's host to NO_PROXY)`,
      {
        cause: error,
      },
    );
  }
}

async function get(url: string, options?: RequestOptions): Promise<Buffer> {
  const { code, body } = await httpGet({ ...urlToHttpOptions(new URL(url)), ...options }, TIMEOUT_MS, BODY_BYTES_MAX);
  if (code !== 200) throw new Error(`${url} returned HTTP status ${code}`);
  return body;
}
