import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CertificateManager } from '../tls/certificates';
import { checkFirstBytes, logClampedTimeout, logMisdirectedClients } from '../connections/misdirected-clients';
import { dataDirectoryWarnings } from './data-directory-warnings';
import { explainStartupError } from '../process/startup-errors';
import { TestAuthority } from '../testing/certificates.testkit';
import { readConfiguration, type ConfigurationResult } from './configuration';

const directory = mkdtempSync(join(tmpdir(), 'grove-mistakes-'));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

const base = { GROVE_REPLICA: '1', GROVE_MEMBERS: '1=a:7420', GROVE_DATA_DIR: directory };

function accepted(args: string[], environment: Record<string, string> = {}): Extract<ConfigurationResult, { type: 'configuration' }> {
  const result = readConfiguration(args, { ...base, ...environment }, 'host', '0');
  if (result.type !== 'configuration') throw new Error(result.type === 'mistake' ? result.message : result.text);
  return result;
}

const authority = new TestAuthority('CN=CA');
const server = authority.issue('CN=server', authority.cert);
const [cert, key] = [file('cert', server.cert), file('key', server.key)];
const encrypted = generateKeyPairSync('ed25519').privateKey.export({
  type: 'pkcs8',
  format: 'pem',
  cipher: 'aes-128-cbc',
  passphrase: 'x',
});
const tls = (certFile: string, keyFile: string): string[] => [`--client-tls-cert=${certFile}`, `--client-tls-key=${keyFile}`];

test.each<[string, string[]]>([
  ['for 2G, write 2147483648', ['--memory-max-bytes', '2G']],
  ['for 512Mi, write 536870912', ['--memory-max-bytes', '512Mi']],
  ['for 5s, write 5000', ['--session-timeout-min-ms', '5s']],
  ['for 2d, write 48', ['--scheduled-backup-max-age-hours', '2d']],
  ['belongs in --listen-host', ['--client-port', '0.0.0.0:7410']],
  ['Use --members', ['--initial-cluster', 'a']],
  ['Use --data-dir', ['--dataDir=d']],
  ['Use --heartbeat-interval-ms', ['--heartbeat-interval', '100']],
  ['Use --zookeeper-address-connections-max', ['--maxClientCnxns=60']],
  ['--zookeeper takes no value', ['--zookeeper=true']],
  ['--zookeeper takes no value', ['--zookeeper', 'true']],
  ['reads no configuration file', ['--config', 'grove.yaml']],
  ['reads no configuration file', ['zoo.cfg']],
  ['the only subcommand is `recover`', ['start']],
  ['must be the first argument', ['--form', 'recover']],
  ['after --members', ['--members', '1=a:7420,', '2=b:7420']],
  ['belongs in --client-tls-key', tls(key, cert)],
  ['name the private key', tls(cert, cert)],
  ['has a passphrase', tls(cert, file('encrypted', encrypted))],
  ['openssl x509 -inform der', tls(file('der', new X509Certificate(server.cert).raw), key)],
  ['base64 -d', tls(file('base64', server.cert.toString('base64')), key)],
  ['own certificate first', tls(file('chain', Buffer.concat([authority.cert, server.cert])), key)],
  ['without a port or scheme', ['--listen-host', '127.0.0.1:7410']],
  ['without a port or scheme', ['--listen-host', '[::1]:7410']],
  ['It is a directory', tls(directory, key)],
  ['Only a shell expands', tls('~/cert', key)],
  ['not its content', tls(cert, server.key.toString())],
  ['does not exist; correct the path', ['--token-issuer', 'https://a', '--token-keys', join(directory, 'none')]],
])('the error says "%s" (%#)', (remedy, args) => {
  expect(() => accepted(args)).toThrow(remedy);
});

test('an error names the variable only if the variable was used', () => {
  expect(() => accepted([], { GROVE_REPLICA: 'x' })).toThrow(/^GROVE_REPLICA 'x' is invalid/);
  expect(() => accepted(['--replica', 'x'])).toThrow(/^--replica 'x' is invalid/);
});

test.each(['%\r', '"%"\r', ' % '])('variables written as %j read like clean ones', (form) => {
  const clean = {
    ...base,
    GROVE_LOG_LEVEL: 'warn',
    GROVE_ZOOKEEPER: 'true',
    GROVE_HTTP_PORT: '9',
    GROVE_CLUSTER: '',
    GROVE_AUDIT_LOG: '-',
  };
  const saved = Object.fromEntries(Object.entries(clean).map(([name, value]) => [name, form.replace('%', value)]));
  expect(accepted([], saved)).toEqual(accepted([], clean));
});

test('an existing data directory whose name ends in a carriage return stays in use', () => {
  const dataDir = join(directory, 'data\r');
  mkdirSync(dataDir);
  expect(accepted([], { GROVE_DATA_DIR: dataDir }).configuration.dataDir).toBe(dataDir);
});

test.each([
  ['--zookeeper-port=2181', '--zookeeper'],
  ['--four-letter-words=*', '--zookeeper'],
  ['--token-audience=a', '--token-kubernetes'],
  ['--audit-log-max-bytes=100000', '--audit-log=a'],
  ['--backup-retention-ms=1000', '--backup-url=/backup'],
])('%s causes a warning without %s', (dependent, needed) => {
  expect(accepted([dependent]).warnings).toEqual([expect.stringContaining('has no effect without')]);
  expect(accepted([dependent, needed]).warnings).toEqual([]);
});

test.each([
  ['cannot listen on :::7420: listen EADDRINUSE', 'port 7420 (--peer-port) is in use'],
  ['cannot listen on :::2181: listen EADDRINUSE', 'perhaps by ZooKeeper'],
  ['cannot listen on a:7430: listen EADDRNOTAVAIL', 'is not an address of this machine'],
  ['cannot listen on a:7430: listen EACCES', 'Set --http-port to 1024'],
  ['IO error: While lock file: DIR/log/LOCK: Resource temporarily unavailable', 'its own --data-dir'],
  ['IO error: While open a file for appending: DIR/log/LOG: Permission denied', 'chown -R'],
  ["EROFS: read-only file system, mkdir 'DIR'", 'Mount it read-write'],
  ['IO error: While appending to file: DIR/log/1.log: No space left on device', 'Free some space'],
  ['the data directory belongs to cluster grove, not to prod', 'If the cluster has never formed'],
])('the startup failure "%s" gets a remedy instead of a stack trace', (cause, remedy) => {
  const { message, stack } = explainStartupError(new Error(cause.replace('DIR', directory)), accepted([]).configuration);
  expect(message).toContain(remedy);
  expect(stack).toBe('');
});

test.each([
  [['version-2'], ['grove migrate']],
  [['member/snap'], ["etcd's data"]],
  [['raft/raft.db'], ["Consul's data"]],
  [['1/log/CURRENT'], ['set --data-dir to its subdirectory']],
  [['log/CURRENT', 'copy/log/CURRENT'], []],
  [['lost+found'], []],
])('a data directory with %j causes the warnings %j', (paths, expected) => {
  const dataDir = mkdtempSync(join(directory, 'data-'));
  for (const path of paths) mkdirSync(join(dataDir, path), { recursive: true });
  expect(dataDirectoryWarnings(dataDir).filter((text) => !text.includes('tmpfs'))).toEqual(
    expected.map((text): unknown => expect.stringContaining(text)),
  );
});

test.each([
  ['client', 'plaintext', '\0\0\0\x2d', 2181, ['the ZooKeeper port, 2181']],
  ['peer', 'tls', '\0\0\0\x2c', null, ['with --zookeeper']],
  ['HTTP', 'plaintext', 'ruok\n', 2181, ['the ZooKeeper port, 2181']],
  ['ZooKeeper', 'tls', '\0\0\0\x2d', 2181, ['enable TLS']],
  ['ZooKeeper', 'plaintext', '\x16\x03\x01', 2181, ['disable TLS']],
  ['HTTP', 'plaintext', '\x16\x03\x01', 2181, ['use http://']],
  ['client', 'tls', 'PROXY TCP4 10.0.0.1 10.0.0.2 1 2\r\n', 2181, ['PROXY protocol']],
  ['ZooKeeper', 'plaintext', '\r\n\r\n\0\r\nQUIT\n\x21\x11', 2181, ['PROXY protocol']],
  ['ZooKeeper', 'either', '\0\0\0\x2d', 2181, []],
  ['client', 'plaintext', 'PRI * HTTP/2.0', 2181, []],
] as const)('the %s port (%s) logs a wrong client that sends %j only once', (port, transport, first, zooKeeperPort, expected) => {
  const messages: string[] = [];
  logMisdirectedClients({ log: (_level, message) => void messages.push(message) }, zooKeeperPort);
  for (const address of ['a', 'b']) checkFirstBytes(port, transport, Buffer.from(first, 'latin1'), address);
  expect(messages).toEqual(expected.map((text) => expect.stringContaining(text) as string));
});

test.each([
  [['--client-port=7510'], ['1=a:7420/a:7510']],
  [['--client-port=7510', '--members=1=a:7420/a:7510'], []],
  [['--client-port=0'], []],
  [['--members=1=a:7520', '--peer-port=7520'], ['advertises a:7510']],
  [['--members=1=localhost:7420,2=b:7420,3=c:7420'], ['other machines cannot reach']],
  [['--members=1=0.0.0.0:7420,2=b:7420,3=c:7420'], ['other machines cannot reach']],
  [['--members=1=0.0.0.0:7420,2=0.0.0.0:7421,3=0.0.0.0:7422'], []],
  [['--members=1=a:7420,2=b:7420,3=c:7420', '--listen-host=127.0.0.1'], ['set --listen-host to a or']],
  [['--members=1=127.0.0.3:7420,2=127.0.0.2:7420,3=127.0.0.1:7420'], ['set --listen-host to 127.0.0.3']],
  [['--members=1=10.0.0.1:7420', '--listen-host=127.0.0.1'], ['set --listen-host to 10.0.0.1']],
  [['--members=1=10.0.0.1:7420,2=10.0.0.2:7420,3=c:7420', '--listen-host=10.0.0.2'], ['or GROVE_REPLICA to 2']],
  [['--members=1=10.0.0.1:7420,2=b:7420,3=c:7420', '--listen-host=10.0.0.1'], []],
  [['--members=1=a:7420,2=b:7420,3=c:7420', '--listen-host=10.0.0.1'], []],
  [['--members=1=localhost:7420,2=127.0.0.1:7421,3=[::1]:7422'], []],
  [[...tls(cert, key), `--client-tls-ca=${cert}`, '--superuser-x509=CN=admin,O=acme'], []],
])('settings that cannot match cause a warning (%#)', (args, expected) => {
  expect(accepted(args).warnings).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
});

test('a new relative data directory causes a warning with its full path', () => {
  expect(dataDirectoryWarnings('absent')).toContainEqual(expect.stringContaining(join(process.cwd(), 'absent')));
});

(process.platform === 'linux' ? test : test.skip)('a data directory on tmpfs causes a warning', () => {
  expect(dataDirectoryWarnings('/dev/shm/absent/data')).toEqual([expect.stringContaining('a reboot erases it')]);
});

test('a new cluster of two replicas causes a warning, but joining a single replica does not', () => {
  const members = '--members=1=a:7420,2=b:7420';
  expect(accepted([members]).warnings).toEqual([expect.stringContaining('loses quorum if either fails')]);
  expect(accepted([members, '--join']).warnings).toEqual([]);
});

test.each([
  [100, 4_000, ['--session-timeout-min-ms']],
  [90_000, 40_000, ['--session-timeout-max-ms']],
  [4_000, 4_000, []],
  [0, 4_000, []],
])('a session timeout of %d ms that is granted as %d ms logs %j', (requestedMs, grantedMs, expected) => {
  const messages: string[] = [];
  logMisdirectedClients({ log: (_level, message) => void messages.push(message) }, 2181);
  for (let count = 0; count < 2; count++) logClampedTimeout(requestedMs, grantedMs);
  expect(messages).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
});

test('an IPv6 address without brackets in --members is explained', () => {
  expect(() => accepted(['--members=1=::1:7420'])).toThrow('in brackets');
});

test('a certificate that is not valid yet is logged at startup', () => {
  const log = jest.fn();
  const manager = new CertificateManager(accepted(tls(cert, key)).configuration.client.tls, null, { log } as never, () => 0);
  manager.start();
  manager.stop();
  expect(log).toHaveBeenCalledWith('error', expect.stringContaining('--client-tls-cert is not valid until'));
});
