import { createHash, getFips } from 'node:crypto';
import { S3Client } from '@aws-sdk/client-s3';
import type { HttpRequest, RetryStrategyV2 } from '@smithy/types';
import { cleanSetting } from '@grove/platform/setting-text';
import type { S3Options } from './location';
import { rotatingCredentials } from './s3-credentials';
import { S3Transport } from './s3-transport';

/** Returns true for a bucket of S3 Express, or an access point of one. Amazon reserves these suffixes. */
export function isDirectoryBucket(bucket: string): boolean {
  return /--xa?-s3$/.test(bucket);
}

/** Cleans the variables in place, because the SDK reads many of them itself, such as AWS_ROLE_ARN. A blank variable counts as unset. */
function cleanAwsVariables(): void {
  for (const [name, text = ''] of Object.entries(process.env)) {
    // The credential provider cleans the secret key. A second pass would remove quotes that are part of it.
    if (!name.startsWith('AWS_') || name === 'AWS_SECRET_ACCESS_KEY') continue;
    const value = cleanSetting(text);
    if (value === '') Reflect.deleteProperty(process.env, name);
    else process.env[name] = value;
  }
}

export function createClient(bucket: string, { endpoint, region }: S3Options, retryStrategy: RetryStrategyV2): S3Client {
  cleanAwsVariables();
  // The SDK's version is fixed, so its notice about the Node.js versions of future releases does not concern users.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] = 'true';
  const client = new S3Client({
    region: region === '' ? 'us-east-1' : region,
    ...(endpoint === null ? { followRegionRedirects: true } : { endpoint, forcePathStyle: true }),
    // Many S3-compatible servers reject the SDK's newer checksum headers. Every object carries its own checksums.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    credentials: rotatingCredentials(),
    requestHandler: new S3Transport(),
    retryStrategy,
  });
  // Object Lock requires a checksum of each object and each part. Only directory buckets reject MD5, and they have no Object Lock.
  if (isDirectoryBucket(bucket) || getFips() === 1) return client;
  client.middlewareStack.add(
    (next) => (args) => {
      const { method, headers, body } = args.request as Omit<HttpRequest, 'body'> & { readonly body: unknown };
      if (method === 'PUT' && ArrayBuffer.isView(body))
        headers['content-md5'] = createHash('md5')
          .update(body as Uint8Array)
          .digest('base64');
      return next(args);
    },
    { step: 'build' },
  );
  return client;
}
