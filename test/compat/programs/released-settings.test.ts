import { createPublicKey } from 'node:crypto';
import * as replicaNow from '@grove/replica';
import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { ReleasedFile, releasedProgram } from '../release';

type Replica = Pick<typeof replicaNow, 'readConfiguration'>;

const REQUIRED = { replica: '1', members: '1=127.0.0.1:7420,2=127.0.0.1:7421', 'data-dir': '/data' } as const;
const SETTING_COUNT = 107;
/** Values for settings that must be given together or that have constraints. */
const VALUES: Readonly<Record<string, string>> = {
  ...REQUIRED,
  'previous-members': '1=127.0.0.1:7520,2=127.0.0.1:7521',
  cluster: 'other',
  'heartbeat-interval-ms': '50',
  'log-level': 'debug',
  'listen-host': '127.0.0.1',
  'four-letter-words': 'ruok,mntr',
  'superuser-digest': 'admin:Wap/fLaD11BLJBT+7fkDcVxaT7c=',
  'superuser-x509': 'CN=admin',
  'otlp-endpoint': 'http://127.0.0.1:4318',
  'kubernetes-service': 'grove',
  'kubernetes-account-dir': '/account',
  'token-issuer': 'https://issuer.example',
  'token-audience': 'other',
  'token-name-claim': 'email',
  'token-groups-claim': 'roles',
  'audit-log': 'stdout',
  'browser-origins': 'https://page.example',
  'zookeeper-buffer-max-bytes': '1048576',
  'zookeeper-tls-port': '2281',
  'preferred-leaders': '2,1',
  'kerberos-principal': 'zookeeper/host@EXAMPLE.COM',
  'kerberos-auth-to-local': 'RULE:[1:$1] DEFAULT',
  'kerberos-superusers': 'admin,operator',
  'backup-url': 's3://backups/grove',
  'backup-s3-endpoint': 'http://127.0.0.1:9000',
  'backup-s3-region': 'eu-west-1',
  'backup-recipients': `age1${'q'.repeat(58)}`,
};
const TOGETHER: readonly (readonly string[])[] = [
  ['client-tls-cert', 'client-tls-key'],
  ['client-tls-cert', 'client-tls-key', 'client-tls-ca', 'client-tls-require', 'superuser-x509'],
  ['peer-tls-cert', 'peer-tls-key', 'peer-tls-ca'],
  ['join', 'members'],
  ['token-issuer', 'token-keys'],
];
const KERBEROS = ['zookeeper', 'kerberos-keytab'];
/** Maps a setting to the settings that it requires, directly or indirectly. */
const REQUIRES: Readonly<Record<string, readonly string[]>> = {
  'client-allow-plaintext': ['client-tls-cert', 'client-tls-key'],
  'peer-allow-plaintext': ['peer-tls-cert', 'peer-tls-key', 'peer-tls-ca'],
  'zookeeper-admin-port': ['zookeeper'],
  'zookeeper-rehearsal-port': ['zookeeper'],
  'zookeeper-await-migration': ['zookeeper', 'superuser-digest'],
  'zookeeper-allow-plaintext': ['zookeeper', 'client-tls-cert', 'client-tls-key'],
  'zookeeper-tls-port': ['zookeeper', 'client-tls-cert', 'client-tls-key'],
  'kerberos-keytab': KERBEROS,
  'kerberos-principal': KERBEROS,
  'kerberos-auth-to-local': KERBEROS,
  'kerberos-remove-host': KERBEROS,
  'kerberos-remove-realm': KERBEROS,
  'kerberos-superusers': KERBEROS,
  'backup-s3-endpoint': ['backup-url'],
  'backup-s3-region': ['backup-url'],
  'backup-recipients': ['backup-url'],
};
const isIndependent = ({ flag }: Setting): boolean => !TOGETHER.slice(1).flat().includes(flag);
const variableOf = (flag: string): string => `GROVE_${flag.toUpperCase().replaceAll('-', '_')}`;

const authority = new TestAuthority('CN=authority');
const { cert, key } = authority.issue('CN=replica');
const keys = Buffer.from(JSON.stringify({ keys: [createPublicKey(key).export({ format: 'jwk' })] }));
/** The header of a keytab, followed by padding. */
const keytab = Buffer.from([5, 2, 0, 0, 0, 0, 0, 0]);
const files = writeTempFiles({ cert, key, ca: authority.cert, keys, keytab });
afterAll(() => files.remove());

interface Setting {
  readonly flag: string;
  /** The value to test the flag with, or null if the flag is a boolean that takes no value. */
  readonly value: string | null;
}

function fileOf(flag: string): string | undefined {
  if (flag === 'token-keys') return files.file('keys');
  if (flag === 'kerberos-keytab') return files.file('keytab');
  const name = (['cert', 'key', 'ca'] as const).find((each) => flag.endsWith(`-tls-${each}`));
  return name && files.file(name);
}

/** Returns every flag in the released `--help`, with a test value. Numeric flags get their default plus one. */
function settingsOf({ readConfiguration }: Replica): readonly Setting[] {
  const help = readConfiguration(['--help'], {}, 'host', '1');
  if (help.type !== 'text') throw new Error('--help returned no text');
  const text = help.text.replace(/\n {10,}/g, ' ');
  return [...text.matchAll(/^ {2}--([a-z0-9-]+)( <[^>]+>)? +(.*)$/gm)]
    .map(([, flag = '', placeholder, description = '']) => ({
      flag,
      value:
        placeholder === undefined
          ? null
          : (VALUES[flag] ?? fileOf(flag) ?? String(Number(/\(default: (\d+)\)/.exec(description)?.[1]) + 1)),
    }))
    .filter(({ flag }) => flag !== 'help' && flag !== 'version');
}

describe('replica settings of the latest release', () => {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a program of its own, unpacked when it is needed
  const released = require(releasedProgram(ReleasedFile.configuration)) as Replica;
  const settings = settingsOf(released);
  const required = Object.entries(REQUIRED).map(([flag, value]) => ({ flag, value }));
  const groups = [
    ...settings.filter(isIndependent).map(({ flag: own }) => settings.filter(({ flag }) => flag === own || REQUIRES[own]?.includes(flag))),
    ...TOGETHER.map((flags) => settings.filter(({ flag }) => flags.includes(flag))),
  ].filter((group) => group.length > 0);

  it('are all listed in the released help', () => {
    expect(settings).toHaveLength(SETTING_COUNT);
  });

  it.each(groups.map((group) => [group.map(({ flag }) => `--${flag}`).join(' '), group] as const))(
    '%s keeps its meaning as a flag and as an environment variable',
    (_, group) => {
      // In a pod, the replica ID and the members are derived from the host name.
      const replaced = group.flatMap(({ flag }) => (flag === 'kubernetes-service' ? ['replica', 'members'] : [flag]));
      const all = [...required.filter(({ flag }) => !replaced.includes(flag)), ...group];
      const args = all.flatMap(({ flag, value }) => (value === null ? [`--${flag}`] : [`--${flag}`, value]));
      const variables = Object.fromEntries(all.map(({ flag, value }) => [variableOf(flag), value ?? 'true']));
      for (const [flags, environment] of [[args, {}] as const, [[], variables] as const]) {
        const releasedResult = released.readConfiguration(flags, environment, 'grove-0', '1');
        if (releasedResult.type !== 'configuration')
          throw new Error(`the release refuses these settings: ${JSON.stringify(releasedResult)}`);
        // Ignore the highest supported feature level: it is not a setting, and a later version may raise it.
        const engine = { ...releasedResult.configuration.engine, featureLevel: FEATURE_LEVEL_NEWEST, featureLevelMin: FEATURE_LEVEL_MIN };
        const expected = { ...releasedResult, configuration: { ...releasedResult.configuration, engine } };
        expect(replicaNow.readConfiguration(flags, environment, 'grove-0', '1')).toMatchObject(expected);
      }
    },
  );
});
