import { digestFingerprint } from '@grove/wire';
import { type AccessPolicy } from '@grove/access-policy';
import { assessConfig } from '../check/assess-config';
import { Assessment, type Finding } from '../check/assessment';
import { DataSurvey } from '../check/data-survey';
import { ALLOWABLE_TOPICS } from '../topics';
import type { ServerNeeds } from './client-needs';
import { targetFindings, type Target } from './replica-settings';

const SUPER = `super:${'A'.repeat(27)}=`;
const KEYTAB = 'kerberos-keytab kerberos-principal=zookeeper/zk1@R kerberos-auth-to-local=DEFAULT';
const SHORT = 'kerberos.removeHostFromPrincipal=true kerberos.removeRealmFromPrincipal=true';
const TLS = 'zookeeper-tls-port=2281 client-tls-cert client-tls-ca client-tls-require';
const READY = `zookeeper zookeeper-await-migration zookeeper-port=2181 listen-host=:: client-connections-max=100 data-max-bytes=1048576
  session-timeout-min-ms=4000 session-timeout-max-ms=40000`;

/** Parses `KEY[=VALUE]` words. A later word overrides an earlier one, and `KEY=` removes it. */
function parse(words: string): Map<string, string> {
  const entries = (words.match(/\S+/g) ?? []).map((word) => [word.split('=', 1)[0] ?? '', /=(.*)/.exec(word)?.[1] ?? 'true'] as const);
  return new Map([...new Map(entries)].filter(([, value]) => value !== ''));
}

interface Case {
  /** Each server's zoo.cfg and each replica's settings. The nth of each is on the host zkN. */
  readonly servers?: readonly string[];
  readonly replicas?: readonly string[];
  readonly server?: Partial<ServerNeeds>;
  readonly saslNames?: readonly string[];
  readonly sessions?: number;
  readonly hasHardQuota?: boolean;
  readonly unread?: Target['unread'];
  readonly policy?: Partial<AccessPolicy>;
}

function assessCase(given: Case): Finding[] {
  const { servers = [''], replicas = [''], server, saslNames, sessions = 1, unread = [], policy } = given;
  const survey = new DataSurvey();
  if (given.hasHardQuota === true) survey.hardQuotas.add('/a');
  const needs = servers.map((text, at): ServerNeeds => {
    const values = parse(`tickTime=2000 clientPort=2181 ${text}`);
    const assessment = new Assessment();
    assessConfig({ values, hasZooCfg: true, jaas: server?.jaas ?? undefined }, survey, assessment);
    return { label: `zk${at + 1}`, host: `zk${at + 1}`, listenHost: '', settings: assessment.settings, values, jaas: null, ...server };
  });
  const target: Target = {
    replicas: replicas.map((text, at) => ({
      endpoint: `r${at + 1}`,
      hosts: [`zk${at + 1}`],
      settings: Object.fromEntries(parse(`${READY} ${text}`)),
    })),
    unread,
    policy:
      policy === undefined
        ? null
        : { anonymous: true, users: [], roles: [], rules: [{ path: '/', who: 'world:anyone', allow: ['read'] }], ...policy },
  };
  return targetFindings({ servers: needs, data: { saslNames: new Set(saslNames), sessions } }, target);
}

function findingsOf(given: Case): string[] {
  return assessCase(given).map(({ severity, topic, message }) => {
    if (severity === 'blocker') expect(ALLOWABLE_TOPICS).toContain(topic);
    return `${severity} ${topic} ${message}`;
  });
}

const user = (name: string): AccessPolicy['users'][number] => ({ name, id: '', password: '', sasl: 'hash' });
const kerberos = (principal: string): Partial<ServerNeeds> => ({ jaas: { mechanism: 'kerberos', principal } });

test.each<[string, Case]>([
  ['the same ports', { servers: ['', 'clientPort=2182'], replicas: ['', 'zookeeper-port=2182', 'zookeeper-port=2183'] }],
  ['replicas on other hosts', { servers: ['', ''], server: { host: 'old' }, replicas: ['', ''] }],
  ['TLS beside plaintext', { servers: ['secureClientPort=2281'], replicas: [`${TLS} zookeeper-allow-plaintext`] }],
  ['TLS only for gRPC', { replicas: ['client-tls-cert client-tls-require zookeeper-allow-plaintext'] }],
  ['loopback', { server: { listenHost: 'localhost' }, replicas: ['listen-host=127.0.0.1'] }],
  [
    'Kerberos',
    {
      servers: [`${SHORT} superUser=ops`],
      server: kerberos('zookeeper/zk1'),
      replicas: [`${KEYTAB} kerberos-remove-host kerberos-remove-realm kerberos-superusers=more,ops`],
    },
  ],
  ['names that a login can have', { saslNames: ['ann', 'a/b@R', 'c@OTHER'], replicas: [KEYTAB], policy: { users: [user('ann')] } }],
  [
    'the superuser',
    { servers: [`DigestAuthenticationProvider.superDigest=${SUPER}`], replicas: [`superuser-digest=${digestFingerprint(SUPER)}`] },
  ],
  ['a higher connection limit', { replicas: ['zookeeper-address-connections-max=61'] }],
  ['required authentication', { servers: ['sessionRequireClientSASLAuth=true'], policy: { anonymous: false } }],
])('a matching cluster has no findings: %s', (_name, overrides) => {
  expect(findingsOf(overrides)).toEqual([]);
});

test.each<[Case, RegExp]>([
  [{ replicas: ['', 'zookeeper='] }, /^blocker zookeeper-port r2: .*not enabled/],
  [{ replicas: ['zookeeper-port=2191'] }, /^blocker zookeeper-port .*zk1 \(r1 has 2191\).*--zookeeper-port 2181$/],
  [{ servers: ['', ''], replicas: ['', 'zookeeper-port=2182', ''] }, /^blocker zookeeper-port .*port of zk2/],
  [{ servers: ['', ''], server: { host: null } }, /^blocker zookeeper-port .*port of zk2/],
  [{ servers: ['clientPort='] }, /^blocker zookeeper-port .*zk1 is unknown/],
  [{ servers: ['', ''], unread: [{ endpoint: 'r2', reason: 'down' }] }, /^blocker unchecked-replica r2: .*down/],
  [{ replicas: ['zookeeper-await-migration=', 'zookeeper-await-migration='] }, /^blocker await-migration r1, r2: /],
  [{ policy: { rules: [] } }, /^blocker access-policy .*grants nothing/],
  [{ replicas: ['listen-host=127.0.0.1'] }, /^blocker listen-host .*all interfaces/],
  [{ server: { listenHost: '127.0.0.1' } }, /^blocker listen-host .*only local clients/],
  [{ replicas: ['client-tls-cert'] }, /^blocker client-tls .*with --zookeeper-allow-plaintext/],
  [{ servers: ['clientPort= secureClientPort=2181'] }, /^blocker client-tls .*with --client-tls-cert/],
  [
    { servers: ['clientPort= secureClientPort=2181'], replicas: [`${TLS} zookeeper-allow-plaintext`] },
    /^blocker client-tls .*without --zookeeper-allow-plaintext/,
  ],
  [
    { servers: ['secureClientPort=2281 ssl.clientAuth=want'], replicas: [`${TLS} zookeeper-allow-plaintext`] },
    /^blocker client-tls .*without --client-tls-require/,
  ],
  [{ servers: ['superUser=ops'], server: kerberos('zookeeper/zk1'), replicas: [KEYTAB] }, /^blocker superusers .*ops$/],
  [{ servers: [SHORT] }, /^blocker kerberos .*--kerberos-keytab/],
  [{ server: kerberos('zookeeper/zk1@R') }, /^blocker kerberos .*--kerberos-keytab/],
  [{ server: kerberos('zk/zk1@R'), replicas: [KEYTAB] }, /^blocker kerberos .*--kerberos-principal zk\/zk1@R$/],
  [{ servers: [SHORT], replicas: [`${KEYTAB} kerberos-remove-host`] }, /^blocker kerberos .*with --kerberos-remove-realm$/],
  [
    { server: kerberos('zookeeper/zk1'), replicas: [`${KEYTAB} kerberos-remove-host`] },
    /^blocker kerberos .*without --kerberos-remove-host$/,
  ],
  [{ servers: ['security.auth_to_local=RULE:[1:$1]'], replicas: [KEYTAB] }, /^blocker kerberos .*--kerberos-auth-to-local 'RULE/],
  [{ servers: ['security.auth_to_local=DEFAULT superUser=ops'], replicas: [KEYTAB] }, /^blocker superusers .*--kerberos-superusers ops$/],
  [{ servers: [`DigestAuthenticationProvider.superDigest=${SUPER}`] }, /^blocker superusers .*--superuser-digest/],
  [{ servers: ['superUser=ann'], policy: { users: [user('ann')] } }, /^blocker superusers .*\(ann\).*role admin/],
  [
    { server: { jaas: { mechanism: 'digest-md5', users: ['ann', 'bob'] } }, policy: { users: [user('ann')] } },
    /^blocker sasl-users .*\(bob\)/,
  ],
  [{ servers: ['authProvider.1=SASLAuthenticationProvider'] }, /^blocker sasl-users ZooKeeper is configured for SASL/],
  [{ saslNames: ['ann'] }, /^blocker sasl-users .*ACLs: ann\./],
  [{ saslNames: ['hbase'], replicas: [KEYTAB] }, /^blocker sasl-users .*ACLs: hbase\./],
  [{ saslNames: ['hbase/rs1@R'], replicas: [`${KEYTAB} kerberos-remove-host`] }, /^blocker sasl-users .*ACLs: hbase\/rs1@R\./],
  [{ servers: ['enforce.auth.enabled=true'] }, /^blocker required-auth ZooKeeper requires/],
  [{ policy: { anonymous: false } }, /^blocker required-auth ZooKeeper accepts/],
  [{ servers: ['maxClientCnxns=0'], replicas: ['zookeeper-address-connections-max=900'] }, /^blocker client-limits .*-max 0$/],
  [{ sessions: 101 }, /^blocker client-limits .*--client-connections-max/],
  [{ servers: ['jute.maxbuffer=2000000'] }, /^blocker client-limits .*--data-max-bytes 2000000$/],
  [{ hasHardQuota: true }, /^blocker enforce-quota .*with --zookeeper-quota-warn-only/],
  [
    { hasHardQuota: true, servers: ['enforceQuota=true'], replicas: ['zookeeper-quota-warn-only'] },
    /^blocker enforce-quota .*without --zookeeper-quota-warn-only/,
  ],
  [{ servers: ['maxSessionTimeout=60000'] }, /^warning session-timeouts .*--session-timeout-max-ms 60000$/],
])('%#: a mismatch is found: %j', (overrides, expected) => {
  expect(findingsOf(overrides)).toEqual([expect.stringMatching(expected)]);
});
