import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ZooKeeperState } from '@grove/migration';
import { assess } from '@grove/migration/internal/migrate/check/assess';
import { assessConfig } from '@grove/migration/internal/migrate/check/assess-config';
import { assessData } from '@grove/migration/internal/migrate/check/assess-data';
import { Assessment } from '@grove/migration/internal/migrate/check/assessment';
import { DataSurvey } from '@grove/migration/internal/migrate/check/data-survey';
import { FOUR_LETTER_WORDS, GroveLimit } from '@grove/migration/internal/migrate/check/grove-limits';
import { effectiveValues } from '@grove/migration/internal/migrate/check/server-settings';
import { parseProperties } from '@grove/migration/internal/migrate/config/java-properties';
import type { Source } from '@grove/migration/internal/migrate/source/source';
import { znodeAt } from '@grove/migration/internal/migrate/znodes.testkit';
import { FakeEnsemble } from '@grove/migration/testing/fake-ensemble';
import type { ImportedZnode } from '@grove/wire';
import { readConfiguration } from '@grove/replica/internal/configuration/configuration';
import { settingGroups } from '@grove/replica/internal/configuration/settings';
import { fourLetterWords } from '@grove/replica/internal/configuration/zookeeper-words';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';

const DIGEST = `super:${'A'.repeat(27)}=`;
const withAcl = (scheme: string, id: string): ImportedZnode => znodeAt('/a', { acl: [{ rights: 31, identity: { scheme, id } }] });
const quota = (path: string): ImportedZnode => znodeAt(`/zookeeper/quota${path}/zookeeper_limits`);
const hardQuota: ImportedZnode = { ...quota('/a'), data: Buffer.from('count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=5') };

function assessed(lines: string, znodes: readonly ImportedZnode[] = []): Assessment {
  const survey = new DataSurvey();
  for (const znode of znodes) survey.add(znode);
  const result = new Assessment(true);
  const values = parseProperties(Buffer.from(lines.replaceAll(' ', '\n')), 'zoo.cfg');
  assessConfig({ values, hasZooCfg: true, memberAddress: values.get('server.1'), hasRemotePeers: values.has('server.2') }, survey, result);
  assessData(survey, result);
  return result;
}

describe('the printed settings', () => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-assess-'));
  const authority = new TestAuthority('CN=ca');
  const files = { ...authority.issue('CN=localhost'), ca: authority.cert, keytab: Buffer.from([5, 2, 0, 0]) };
  for (const name of ['cert', 'key', 'ca', 'keytab'] as const) writeFileSync(join(directory, name), files[name]);
  afterAll(() => rmSync(directory, { recursive: true }));

  test.each<[string, string, ImportedZnode[]?]>([
    ['tickTime=2000 clientPort=2181', '--zookeeper-port 2181 --session-timeout-min-ms 4000 --session-timeout-max-ms 40000'],
    ['tickTime=10 minSessionTimeout=-1', '--session-timeout-min-ms 100 --session-timeout-max-ms 200 --session-timeout-default-ms 200'],
    ['minSessionTimeout=90000', '--session-timeout-max-ms 90000 --session-timeout-default-ms 90000'],
    ['maxSessionTimeout=2147483647', '--session-timeout-max-ms 86400000'],
    ['maxClientCnxns=60 enforceQuota=true reconfigEnabled=true', '-connections-max 60 --zookeeper-reconfig'],
    ['enforceQuota=yes', '--zookeeper-quota-warn-only', [hardQuota]],
    ['jute.maxbuffer=0xa00000', '--data-max-bytes 10485760'],
    ['jute.maxbuffer=010000000', '--data-max-bytes 2097152'],
    ['clientPort=2181 clientPortAddress=127.0.0.1', '--zookeeper-port 2181 --listen-host 127.0.0.1'],
    ['clientPort=2181 server.1=a:1:2;[::1]:2181', '--zookeeper-port 2181 --listen-host ::1'],
    ['server.1=a:1:2;;2281', '--zookeeper-port 2281 --client-tls-cert'],
    ['server.1=a:1:2;2181;2281', '--zookeeper-port 2181 --zookeeper-allow-plaintext --zookeeper-tls-port 2281'],
    ['server.1=a:1:2;;2281 admin.enableServer=true', '--zookeeper-admin-port 8080'],
    ['clientPort=0 secureClientPort=2', '--zookeeper-port 2 --client-tls-cert'],
    ['clientPort=1 clientPortAddress=localhost secureClientPort=2', '--zookeeper-port 2 --client-tls-cert'],
    ['jute.maxbuffer=2000000000', '--data-max-bytes 67108864'],
    ['jute.maxbuffer=1500000', '--data-max-bytes 2000000', [znodeAt('/a', { data: new Uint8Array(2_000_000) })]],
    ['dataDir=/d', '--path-max-bytes 20001', [znodeAt(`/${'a'.repeat(20_000)}`)]],
    ['4lw.commands.whitelist=ruok,gtmk admin.enableServer=false', '--four-letter-words srvr,isro,ruok --superuser'],
    ['4lw.commands.whitelist=* admin.serverPort=9', '--four-letter-words * --zookeeper-admin-port 9'],
    ['audit.enable=true znode.container.checkIntervalMs=1', '--reap-interval-ms 100'],
    [`DigestAuthenticationProvider.superDigest=${DIGEST}`, `--superuser-digest ${DIGEST}`],
    ['clientPort=1 secureClientPort=2', '--zookeeper-port 1 --zookeeper-allow-plaintext --zookeeper-tls-port 2'],
    ['secureClientPort=2 X509AuthenticationProvider.superUser=CN=a', '--client-tls-require --superuser-x509 CN=a'],
    ['clientPort=1 client.portUnification=true ssl.clientAuth=none', '--client-tls-key FILE --session'],
    ['sslQuorum=true portUnification=true', '--peer-tls-ca FILE --peer-allow-plaintext'],
    [
      'kerberos.removeHostFromPrincipal=true kerberos.removeRealmFromPrincipal=true security.auth_to_local=DEFAULT superUser=a superUser.2=b',
      '--kerberos-keytab FILE --kerberos-remove-host --kerberos-remove-realm --kerberos-auth-to-local DEFAULT --kerberos-superusers a,b',
    ],
  ])('for %s are accepted by the replica', (...[lines, expected, znodes]) => {
    const { settings, findings } = assessed(lines, znodes);
    expect(settings.flatMap(({ flag, value }) => [flag, value ?? []].flat()).join(' ')).toContain(expected);
    expect(findings.map(({ topic }) => topic)).not.toContain('unknown-keys');
    const args = settings.flatMap(({ flag, value, placeholder }) => {
      if (placeholder === true) return [flag, value === 'FILE' ? join(directory, flag.split('-').at(-1) ?? '') : DIGEST];
      return value === null ? [flag] : [flag, value];
    });
    const result = readConfiguration(
      ['--replica', '1', '--members', '1=localhost:7420', '--data-dir', directory, ...args],
      {},
      'host',
      '0',
    );
    expect(result).toMatchObject({ configuration: expect.anything() as unknown });
  });

  test('offer both kinds of superuser if ZooKeeper has none', () => {
    const superuser = assessed('clientPort=2181').settings.find(({ flag }) => flag === '--superuser-digest');
    expect(superuser).toMatchObject({ placeholder: true, reason: expect.stringContaining('--superuser-x509') as string });
  });

  test("rest on the replica's defaults and bounds", () => {
    expect(FOUR_LETTER_WORDS).toEqual(fourLetterWords);
    expect(Object.assign({}, ...Object.values(settingGroups))).toMatchObject({
      'data-max-bytes': { initial: GroveLimit.dataBytesDefault, max: GroveLimit.dataBytesMax },
      'path-max-bytes': { initial: GroveLimit.pathBytesDefault },
      'sessions-max': { initial: GroveLimit.sessionsDefault },
      'session-timeout-default-ms': { initial: GroveLimit.sessionTimeoutMsDefault },
    });
  });
});

test.each<[string, string, ImportedZnode[]]>([
  ['', 'dataDir=/d initLimit=5 autopurge.purgeInterval=1 server.1=a:1:2 forceSync=yes skipACL=no', []],
  ['warning unknown-keys', 'ticktime=1', []],
  ['blocker invalid-values', 'tickTime=0x10', []],
  ['warning invalid-values', 'jute.maxbuffer=4M', []],
  ['blocker local-sessions', 'localSessionsEnabled=true', []],
  ['warning force-sync', 'forceSync=no', []],
  ['warning monitoring', 'admin.forceHttps=true', []],
  ['blocker auth-provider', 'authProvider.1=com.example.Tokens', []],
  ['blocker sasl-failures', 'allowSaslFailedClients=true', []],
  ['warning tls,blocker tls-revocation', 'secureClientPort=2 ssl.crl=true', []],
  ['blocker listen-host', 'clientPort=1 clientPortAddress=127.0.0.1 server.2=b:1:2', []],
  ['blocker listen-host,warning tls', 'clientPort=1 clientPortAddress=127.0.0.1 secureClientPort=2', []],
  ['', 'requireClientAuthScheme=sasl skipACL=true', [withAcl('digest', DIGEST)]],
  ['warning authentication', 'sessionRequireClientSASLAuth=true', []],
  ['warning sasl', 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider', []],
  ['warning sasl', '', [withAcl('sasl', 'hbase')]],
  ['warning skip-acl', 'skipACL=yes', []],
  ['blocker skip-acl', 'skipACL=yes', [withAcl('digest', DIGEST)]],
  ['blocker digest-algorithm', 'DigestAuthenticationProvider.digestAlg=SHA3-256', [withAcl('digest', DIGEST)]],
  ['blocker ttl-emulation', 'emulate353TTLNodes=true', []],
  ['blocker znodes', '', [withAcl('custom', 'x')]],
  ['warning enforce-quota', '', [hardQuota]],
  ['', 'enforceQuota=true', [hardQuota]],
  ['blocker quotas', '', [quota('/a'), quota('/a/b/c')]],
  ['', '', [quota('/a'), quota('/ab'), znodeAt('/used', { kind: 'container', creations: 1 })]],
  ['warning containers', '', [znodeAt('/unused', { kind: 'container' })]],
])('finds "%s" for "%s"', (expected, lines, znodes) => {
  const findings = assessed(lines, znodes).findings.filter(({ severity }) => severity !== 'note');
  expect(findings.map(({ severity, topic }) => `${severity} ${topic}`).join()).toBe(expected);
});

test.each([
  ['kerberos.removeHostFromPrincipal=True', '--kerberos-remove-host'],
  ['kerberos.removeRealmFromPrincipal=yes', '--kerberos-remove-realm'],
  ['enforceQuota=false', '--zookeeper-quota-warn-only'],
  ['admin.serverAddress=127.0.0.1', '--zookeeper-admin-port'],
  ['server.1=a:1:2;;2281', '--zookeeper-admin-port'],
  ['server.1=a:1:2;;2281', '--zookeeper-allow-plaintext'],
  ['clientPort=0 secureClientPort=2 client.portUnification=true', '--zookeeper-allow-plaintext'],
  ['clientPort=1 clientPortAddress=0.0.0.0', '--listen-host'],
  [`DigestAuthenticationProvider.enabled=no DigestAuthenticationProvider.superDigest=${DIGEST}`, DIGEST],
])('the settings for %s omit %s', (lines, omitted) => {
  expect(assessed(lines).settings.flatMap(({ flag, value }) => [flag, value])).not.toContain(omitted);
});

test('a setting counts only in the place where ZooKeeper reads it', () => {
  const jvm = Object.entries({ 'jute.maxbuffer': '1', localSessionsEnabled: 'true', skipACL: 'yes' });
  const zooCfg = Object.entries({ 'jute.maxbuffer': '2', skipACL: 'no' });
  expect(Object.fromEntries(effectiveValues(jvm, zooCfg, new Assessment()))).toEqual({ 'jute.maxbuffer': '1', skipACL: 'no' });
});

test.each([
  [true, 'blocker no-config,blocker jvm-properties'],
  [false, 'warning no-config,warning jvm-properties'],
  [undefined, 'warning no-config,warning jvm-properties'],
])('unknown settings block only a live switch (live: %s)', async (isLive, expected) => {
  const zk = new FakeEnsemble({ size: 1 });
  zk.write([{ type: 'create', path: '/a' }]);
  const servers = [{ config: null, logWriters: () => Promise.resolve([]) }];
  const source = { servers, sharedConfig: null, configs: [] } as unknown as Source;
  const { findings } = await assess(source, await ZooKeeperState.load(zk.servers), new DataSurvey(), isLive);
  expect(findings.flatMap(({ severity, topic }) => (severity === 'note' ? [] : `${severity} ${topic}`)).join()).toBe(expected);
});
