import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { readConfiguration, type ConfigurationResult } from './configuration';

const required = ['--replica', '1', '--members', '1=127.0.0.1:7420', '--data-dir', '/var/lib/grove'];
const existing = readdirSync('.', { withFileTypes: true }).find((entry) => entry.isDirectory())?.name ?? '';
const key = (kind: string): string => `${kind}1${'q'.repeat(58)}`;

function read(args: readonly string[], environment: Readonly<Record<string, string>> = {}): ConfigurationResult {
  return readConfiguration([...required, ...args], environment, 'host', '0.0.0');
}

test.each([
  ['s3://backups', { type: 's3', bucket: 'backups', prefix: '' }],
  ['s3://backups//prod/grove/', { type: 's3', bucket: 'backups', prefix: 'prod/grove' }],
  ['/var/lib/grove-backup', { type: 'directory', path: '/var/lib/grove-backup' }],
  ['file:///mnt/my%20backup/', { type: 'directory', path: '/mnt/my backup' }],
  ['\ufeff "s3://backups/grove"\r\n', { type: 's3', bucket: 'backups', prefix: 'grove' }],
  ["'/mnt/backup' ", { type: 'directory', path: '/mnt/backup' }],
  ['./new/backup', { type: 'directory', path: resolve('new/backup') }],
  [`${existing}/backup`, { type: 'directory', path: resolve(existing, 'backup') }],
])('accepts --backup-url %j', (url, location) => {
  expect(read(['--backup-url', url])).toMatchObject({ configuration: { backup: { location } } });
});

test.each([
  [['--backup-url', 'backups'], [`the new directory ${resolve('backups')}.`]],
  [['--backup-url', 'backup.d/prod'], [`the new directory ${resolve('backup.d/prod')}.`]],
  [['--backup-url', './backups'], []],
  [['--backup-url', 's3://backups', '--backup-recipients', `${key('age1tag')},${key('age1tagpq')}`], ['only hardware keys']],
  [['--backup-url', 's3://backups', '--backup-recipients', `${key('age1tag')},${key('age')}`], []],
])('accepts %j with the warnings %j', (args, texts) => {
  const warnings = texts.map((text): unknown => expect.stringContaining(text));
  expect(read(args)).toMatchObject({ configuration: { backup: { warnings } } });
});

test('the S3 endpoint and region default to the AWS variables', () => {
  const environment = { AWS_ENDPOINT_URL: 'http://127.0.0.1:9000', AWS_REGION: 'eu-west-1' };
  expect(read(['--backup-url', 's3://backups'], environment)).toMatchObject({
    configuration: { backup: { s3: { endpoint: 'http://127.0.0.1:9000', region: 'eu-west-1' } } },
  });
});

test('spaces and quotes around the other settings are removed', () => {
  const environment = {
    GROVE_BACKUP_S3_ENDPOINT: '"http://127.0.0.1:9000"\n',
    AWS_REGION: "\ufeff'eu-west-1'\r",
    GROVE_BACKUP_RECIPIENTS: `"${key('age')}", "${key('age1pq')}"\r\n`,
  };
  expect(read(['--backup-url', 's3://backups'], environment)).toMatchObject({
    configuration: { backup: { s3: { endpoint: 'http://127.0.0.1:9000', region: 'eu-west-1' }, recipients: [key('age'), key('age1pq')] } },
  });
});

test.each([[['age']], [['age1pq']], [['age1tag', 'age']], [['age1pq', 'age1tagpq']]])('accepts recipients of the kinds %j', (kinds) => {
  const recipients = kinds.map(key);
  expect(read(['--backup-url', 's3://backups', '--backup-recipients', recipients.join()])).toMatchObject({
    configuration: { backup: { recipients } },
  });
});

test.each([
  ...['s3.example.com/backups', 'minio:9000/backups', '~/backups', '"s3://backups'].map((url): [string[], string] => [
    ['--backup-url', url],
    'is neither an S3 URL nor an existing directory',
  ]),
  [['--backup-url', '/mnt/backup\n/mnt/other'], 'must be a directory or s3://'],
  [['--backup-url', 's3://backups', '--backup-recipients', `${key('age')},${key('age1yubikey')}`], 'key 2 of --backup-recipients'],
  [['--backup-url', 's3://backups', '--backup-recipients', 'ssh-ed25519 AAAA'], 'age public keys'],
  [['--backup-url', 's3://backups', '--backup-recipients', ','], 'age public keys'],
  [['--backup-url', 's3://key:SECRET@backups/a'], 'without credentials'],
  [['--backup-url', 's3:/backups'], 'must be s3://BUCKET/PREFIX'],
  [['--backup-url', 's3://backups/../a'], 'must be s3://BUCKET/PREFIX'],
  [['--backup-url', 'https://key:SECRET@example.com/backups'], 'must be a directory or s3://'],
  [['--backup-url', 'gs://backups'], 'must be a directory or s3://'],
  [['--backup-url', '/var/lib/grove/backup'], 'is inside --data-dir'],
  [['--backup-url', 'backups/prod', '--backup-s3-endpoint', 'http://127.0.0.1:9000'], 'is a directory'],
  [['--backup-url', 's3://backups', '--backup-s3-endpoint', '127.0.0.1:9000'], 'must be a URL such as'],
  [['--backup-url', 's3://backups', '--backup-s3-endpoint', 'http://key:SECRET@127.0.0.1'], 'without credentials'],
  [['--backup-url', 's3://backups', '--backup-s3-region', 'EU (Ireland)'], 'must be a region name'],
  [['--backup-url', 's3://backups', '--backup-recipients', 'AGE-SECRET-KEY-1ABC'], 'age public keys'],
  [['--backup-recipients', `age1${'q'.repeat(58)}`], 'requires --backup-url'],
])('refuses %j without echoing a secret', (args, message) => {
  const result = read(args);
  expect(result).toEqual({ type: 'mistake', message: expect.stringContaining(message) as string });
  expect(JSON.stringify(result)).not.toMatch(/:SECRET|KEY-1/);
});
