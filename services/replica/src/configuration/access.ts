import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { cleanSetting } from '@grove/platform/setting-text';
import { decodeTextFile, NOT_TEXT } from '@grove/platform/text-file';
import type { Environment } from './command-line';
import { ConfigurationError } from './configuration-error';
import { unreadableFileError } from './file-errors';
import { optionsOf, type Options } from './setting-options';
import type { SettingValues } from './settings';
import { apiServerAddress } from './stateful-set';

export interface TokenSettings {
  readonly audience: string;
  /** The OpenID Connect issuer, if any. If `keysFile` is null, keys are fetched from the issuer. */
  readonly oidc: (Options<'oidc'> & { readonly issuer: string; readonly keysFile: string | null }) | null;
  /** The Kubernetes API server whose service account tokens are accepted, if any. */
  readonly kubernetes: { readonly url: string; readonly accountDir: string } | null;
}

export interface AuditSettings extends Options<'audit'> {
  /** Path of the audit log file, or null to write audit records to standard output. */
  readonly file: string | null;
}

export function tokenSettings(values: SettingValues, environment: Environment): TokenSettings {
  const issuer = values['token-issuer'].trim();
  const audience = values['token-audience'].trim();
  const keysFile = values['token-keys'] === '' ? null : values['token-keys'];
  if (audience === '') throw new ConfigurationError('--token-audience must not be empty.');
  if (keysFile !== null) {
    if (issuer === '') throw new ConfigurationError('--token-keys requires --token-issuer, set to the `iss` claim of the tokens.');
    try {
      parseKeySet(readFileSync(keysFile));
    } catch (error) {
      if ('syscall' in (error as Error)) throw unreadableFileError('--token-keys', keysFile, error);
      throw new ConfigurationError(`--token-keys: ${keysFile}: ${(error as Error).message}`);
    }
  } else if (issuer !== '' && !isSafeSource(issuer)) {
    throw new ConfigurationError(
      '--token-issuer must start with https:// unless the keys are provided with --token-keys. http:// is allowed only for loopback addresses.',
    );
  }
  const { host, port } = apiServerAddress(environment);
  const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  return {
    audience,
    oidc: issuer === '' ? null : { issuer, keysFile, ...optionsOf(values, 'oidc') },
    kubernetes: values['token-kubernetes'] ? { url, accountDir: values['kubernetes-account-dir'] } : null,
  };
}

export function parseSuperuserDigest(text: string): string {
  const digest = cleanSetting(text);
  if (text === '' || /^[^:]+:[A-Za-z0-9+/]{27}=$/.test(digest)) return digest;
  // Do not echo the value, because it may be a plaintext password entered by mistake.
  throw new ConfigurationError(
    '--superuser-digest must be USER:HASH, where HASH is the base64-encoded SHA-1 of USER:PASSWORD (28 characters). Compute HASH with: printf %s USER:PASSWORD | openssl sha1 -binary | base64',
  );
}

export function auditSettings(values: SettingValues): AuditSettings | null {
  const to = values['audit-log'];
  const isOutput = ['-', 'stdout', '/dev/stdout'].includes(to);
  return to === '' ? null : { file: isOutput ? null : resolve(values['data-dir'], to), ...optionsOf(values, 'audit') };
}

/**
 * Returns true if signing keys can be fetched safely from the URL, that is, if the URL uses HTTPS or a loopback host. An attacker who can
 * modify the keys in transit can forge any token.
 */
export function isSafeSource(url: string): boolean {
  const { protocol = '', hostname = '' } = URL.canParse(url) ? new URL(url) : {};
  return protocol === 'https:' || (protocol === 'http:' && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname));
}

/** Parses a JSON Web Key Set. Throws if it is invalid; the error never quotes the content. */
export function parseKeySet(bytes: Buffer): object[] {
  const text = decodeTextFile(bytes);
  if (text === null) throw new Error(`the key set ${NOT_TEXT}`);
  let keys: unknown;
  try {
    ({ keys } = JSON.parse(text) as { keys?: unknown });
  } catch {
    throw new Error('invalid JSON; expected a JSON Web Key Set: {"keys": [...]}');
  }
  if (!Array.isArray(keys) || !keys.every((key: unknown): key is object => typeof key === 'object' && key !== null && 'kty' in key)) {
    throw new Error('not a JSON Web Key Set; expected {"keys": [{"kty": ...}]}');
  }
  if (keys.some((key) => 'd' in key || 'k' in key))
    throw new Error('the key set contains a private or symmetric key; only public keys are allowed');
  return keys;
}
