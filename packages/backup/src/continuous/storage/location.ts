import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cleanSetting } from '@grove/platform/setting-text';

/** The location of a continuous backup. `prefix` has no leading or trailing slash, and may be empty. */
export type Location =
  | { readonly type: 'directory'; readonly path: string }
  | { readonly type: 's3'; readonly bucket: string; readonly prefix: string };

export interface S3Options {
  /** Null for Amazon S3. */
  readonly endpoint: string | null;
  /** Empty if none is set. */
  readonly region: string;
}

/** An invalid option. The message never contains a URL, because a URL may contain credentials. */
export class SettingError extends Error {}

/** Parses a directory name, a file URL or `s3://BUCKET/PREFIX`. `label` names the option in errors. */
export function parseLocation(input: string, label: string): Location {
  const text = cleanSetting(input);
  if (/^s3:/i.test(text)) {
    const [, bucket, prefix = ''] = /^s3:\/\/([a-z0-9][a-z0-9._-]{1,61}[a-z0-9])(\/[^?#\p{Cc}]*)?$/u.exec(text) ?? [];
    const segments = prefix.split('/').filter((segment) => segment !== '');
    if (bucket !== undefined && !segments.includes('.') && !segments.includes('..'))
      return { type: 's3', bucket, prefix: segments.join('/') };
    throw new SettingError(
      `${label} must be s3://BUCKET/PREFIX, with a lowercase bucket name and without credentials, port or query. Set the S3 endpoint separately, and credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`,
    );
  }
  if (text.startsWith('file:///') && URL.canParse(text)) return { type: 'directory', path: resolve(fileURLToPath(text)) };
  if (text === '' || /\p{Cc}|^([a-z][a-z0-9+.-]+:\/|s3\/\/)/iu.test(text))
    throw new SettingError(`${label} must be a directory or s3://BUCKET/PREFIX. For an S3-compatible server, also set the S3 endpoint`);
  return { type: 'directory', path: resolve(text) };
}

export function locationText(location: Location): string {
  if (location.type === 'directory') return location.path;
  return location.prefix === '' ? `s3://${location.bucket}` : `s3://${location.bucket}/${location.prefix}`;
}

/** Completes the S3 options from the standard AWS variables. The options are named `FLAG-endpoint` and `FLAG-region` in errors. */
export function s3Options(
  overrides: { readonly endpoint?: string | null | undefined; readonly region?: string | undefined },
  environment: Readonly<Record<string, string | undefined>>,
  flag: string,
): S3Options {
  const firstSet = (...values: (string | null | undefined)[]): string | undefined =>
    values.map((value) => cleanSetting(value ?? '')).find((value) => value !== '');
  const endpoint = firstSet(overrides.endpoint, environment['AWS_ENDPOINT_URL_S3'], environment['AWS_ENDPOINT_URL']) ?? null;
  const region = firstSet(overrides.region, environment['AWS_REGION'], environment['AWS_DEFAULT_REGION']) ?? '';
  if (endpoint !== null && !(/^https?:\/\/[^/@?#\s]+(\/[^@?#\s]*)?$/.test(endpoint) && URL.canParse(endpoint)))
    throw new SettingError(`${flag}-endpoint (or AWS_ENDPOINT_URL) must be a URL such as https://HOST:PORT, without credentials`);
  if (!/^[\w-]{0,63}$/.test(region)) throw new SettingError(`${flag}-region (or AWS_REGION) must be a region name such as eu-west-1`);
  return { endpoint, region };
}
