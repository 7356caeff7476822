import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import type { AwsCredentialIdentity, AwsCredentialIdentityProvider } from '@smithy/types';
import { cleanSetting } from '@grove/platform/setting-text';

function variable(name: string): string {
  return process.env[name] ?? '';
}

function pathOf(name: string, standard: string): string {
  return (variable(name) || standard).replace(/^~(?=\/)/, () => homedir());
}

/**
 * Returns the SDK's standard chain of credential sources, which is rebuilt whenever the credentials file or the config file changes. The
 * SDK alone reads each file once per process.
 */
export function rotatingCredentials(): AwsCredentialIdentityProvider {
  const filepath = pathOf('AWS_SHARED_CREDENTIALS_FILE', '~/.aws/credentials');
  const configFilepath = pathOf('AWS_CONFIG_FILE', '~/.aws/config');
  const profile = variable('AWS_PROFILE');
  const files = profile === '' && variable('AWS_ACCESS_KEY_ID') !== '' ? [] : [filepath, configFilepath];
  let current: { readonly content: string; readonly chain: AwsCredentialIdentityProvider } | null = null;
  const provider: AwsCredentialIdentityProvider = async (properties) => {
    const content = JSON.stringify(await Promise.all(files.map(readSharedFile)));
    if (current?.content !== content)
      current = { content, chain: defaultProvider({ filepath, configFilepath, profile, ignoreCache: true }) };
    return cleaned(await current.chain(properties));
  };
  // The chain caches credentials. Without this flag, the client would cache them again, for ever.
  const memoized = { value: true, writable: true };
  // The client calls `invalidate`, if there is one, after the server has rejected temporary credentials.
  const invalidate = { get: (): unknown => current && Reflect.get(current.chain, 'invalidate') };
  return Object.defineProperties(provider, { memoized, invalidate });
}

/** Like the SDK, treats an unreadable file as empty. */
async function readSharedFile(path: string): Promise<string> {
  const text = await readFile(path, 'utf8').catch(() => '');
  if (text.includes('\0')) throw new Error(`the AWS file ${path} is not in UTF-8; save it as UTF-8`);
  return text;
}

function cleaned({ sessionToken = '', ...credentials }: AwsCredentialIdentity): AwsCredentialIdentity {
  const clean = (text: string, name: string, forbidden: RegExp): string => {
    const value = cleanSetting(text);
    if (!forbidden.test(value)) return value;
    throw new Error(
      `${name} (or ${name.toLowerCase()} in the credentials file) is blank, or contains a line break or a stray character; copy it again`,
    );
  };
  // The key ID and the token are sent in headers. Some servers allow any password as the secret key.
  const token = clean(sessionToken, 'AWS_SESSION_TOKEN', /[^ -~]|["']/);
  return {
    ...credentials,
    accessKeyId: clean(credentials.accessKeyId, 'AWS_ACCESS_KEY_ID', /^$|[^ -~]|["']/),
    secretAccessKey: clean(credentials.secretAccessKey, 'AWS_SECRET_ACCESS_KEY', /^$|\p{Cc}/u),
    ...(token !== '' && { sessionToken: token }),
  };
}
