import { StorageError } from './object-storage';

export interface S3Target {
  readonly bucket: string;
  /** Null for Amazon S3. */
  readonly endpoint: string | null;
}

const CREDENTIALS = 'check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the credentials file';
const ROOT_CA = "add the server's root CA to NODE_EXTRA_CA_CERTS";
const ENDPOINT = 'check the S3 endpoint and the network';
const REGION = "set the S3 region (AWS_REGION) to the bucket's region";
const NOT_S3 = 'the S3 endpoint must be the address of the S3 API, without the bucket, and not that of a web console';

/** Remedies by the name or code of an error. */
const REMEDIES: Readonly<Record<string, string>> = {
  CredentialsProviderError: 'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE',
  InvalidAccessKeyId: CREDENTIALS,
  SignatureDoesNotMatch: CREDENTIALS,
  ExpiredToken: 'renew AWS_SESSION_TOKEN, or the credentials file',
  InvalidToken: 'check AWS_SESSION_TOKEN, or the credentials file',
  AccessDenied: "check the bucket's name, the credentials and the bucket's policy",
  NoSuchBucket: "check the bucket's name in s3://BUCKET/PREFIX, or create the bucket",
  // A missing object is no storage error, so the server has mistaken a listing for a download.
  NoSuchKey: NOT_S3,
  AuthorizationHeaderMalformed: REGION,
  IllegalLocationConstraintException: REGION,
  InvalidRegionName: REGION,
  PermanentRedirect: "set the S3 endpoint and the S3 region to those of the bucket's region",
  RequestTimeTooSkewed: "correct this machine's clock",
  TimeoutError: ENDPOINT,
  ECONNREFUSED: ENDPOINT,
  ENOTFOUND: ENDPOINT,
  EAI_AGAIN: ENDPOINT,
  DEPTH_ZERO_SELF_SIGNED_CERT: "add the server's certificate to NODE_EXTRA_CA_CERTS",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "add the server's CA to NODE_EXTRA_CA_CERTS",
  UNABLE_TO_GET_ISSUER_CERT: ROOT_CA,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: ROOT_CA,
  SELF_SIGNED_CERT_IN_CHAIN: ROOT_CA,
  ERR_TLS_CERT_ALTNAME_INVALID: "use one of the certificate's names in the S3 endpoint",
  ENOSPC: 'free disk space, or shorten the retention',
  EACCES: 'check the owner and the permissions of the directory',
};
const REFUSALS = ['AccessDenied', 'EACCES', 'ENOTDIR', 'ELOOP'];

/** Returns an error that names the action, the cause and the remedy. `s3` is null for a directory. */
export function explain(action: string, error: unknown, s3: S3Target | null): StorageError {
  const { name, message, code = '' } = error as NodeJS.ErrnoException;
  const { $response, $metadata } = error as { $response?: { statusCode: number }; $metadata?: { httpStatusCode?: number } };
  const status = $response?.statusCode ?? $metadata?.httpStatusCode ?? 0;
  let remedy = REMEDIES[code] ?? REMEDIES[name];
  let text = message;
  if (name === 'TimeoutError' && code === '') text = `the S3 server did not respond${/ \(through the proxy.*/.exec(message)?.[0] ?? ''}`;
  else if (/wrong version number|packet length too long/.test(message)) {
    text = 'the server does not use TLS';
    remedy = 'use http:// in the S3 endpoint, or the port that serves HTTPS';
  } else if (status > 0 && /^UnknownError$|Deserialization error/.test(message)) {
    // A load balancer's error page is not in the format of S3.
    text = `the server responded with HTTP status ${status}`;
    if (status < 500) remedy = NOT_S3;
  }
  const isRejectedHttp = s3?.endpoint?.startsWith('http:') === true && (code === 'ECONNRESET' || (status === 400 && remedy === NOT_S3));
  if (isRejectedHttp) remedy = 'if the server uses TLS, use https:// in the S3 endpoint';
  if (s3 !== null && remedy !== undefined) remedy = withEndpointMistake(s3, remedy);
  const [cause = ''] = (text === '' ? code : text).split('\n');
  const isRefusal = REFUSALS.includes(code) || REFUSALS.includes(name);
  return new StorageError(`cannot ${action}: ${cause.replace(/\.$/, '')}${remedy === undefined ? '' : `; ${remedy}`}`, isRefusal);
}

/** Adds the likely mistake in the endpoint to a remedy. The settings accept such endpoints, because a gateway may need one. */
function withEndpointMistake({ bucket, endpoint }: S3Target, remedy: string): string {
  if (endpoint === null) return `${remedy}. No S3 endpoint is set, so Amazon S3 is used; for another server, set GROVE_BACKUP_S3_ENDPOINT`;
  if (remedy !== NOT_S3) return remedy;
  const { origin, hostname, pathname } = new URL(endpoint);
  const start = `${pathname}/`.indexOf(`/${bucket}/`);
  if (start < 0 && !hostname.startsWith(`${bucket}.`)) return remedy;
  return `the S3 endpoint contains the bucket; use ${start < 0 ? endpoint.replace(`${bucket}.`, '') : origin + pathname.slice(0, start)}`;
}
