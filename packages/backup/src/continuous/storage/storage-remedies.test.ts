import { explain } from './storage-remedies';

const failure = (name: string, statusCode: number): Error => Object.assign(new Error('Refused.'), { name, $response: { statusCode } });

test.each([
  ['NoSuchKey', 404, 'https://backups.s3.example:9000', 'the S3 endpoint contains the bucket; use https://s3.example:9000'],
  ['NoSuchKey', 404, 'https://s3.example/gateway/backups/grove', 'the S3 endpoint contains the bucket; use https://s3.example/gateway'],
  ['NoSuchKey', 404, 'https://s3.example/other', 'the S3 endpoint must be the address of the S3 API, without the bucket'],
  ['NoSuchBucket', 404, 'https://s3.example', "check the bucket's name"],
  ['AuthorizationHeaderMalformed', 400, 'https://s3.example', 'set the S3 region'],
  ['SignatureDoesNotMatch', 403, 'https://backups.example', 'check AWS_ACCESS_KEY_ID'],
  ['InvalidAccessKeyId', 403, null, 'No S3 endpoint is set, so Amazon S3 is used'],
])('%s with status %i from the endpoint %s names the remedy', (name, status, endpoint, remedy) => {
  expect(explain('list', failure(name, status), { bucket: 'backups', endpoint }).message).toContain(remedy);
});
