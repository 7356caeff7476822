import { defaultEngineOptions } from '@grove/engine';
import { readConfiguration, type Configuration } from './configuration';
import { environmentName, settings } from './settings';

const members = '1=127.0.0.1:7421/127.0.0.1:7411,2=127.0.0.1:7422/127.0.0.1:7412,3=127.0.0.1:7423/127.0.0.1:7413';
const minimalArgs = ['--replica', '2', '--members', members, '--data-dir', '/tmp/grove'];

function read(args: readonly string[], environment: Record<string, string> = {}, host = 'grove-2') {
  return readConfiguration(args, environment, host, '1.2.3');
}

function accepted(args: readonly string[], environment: Record<string, string> = {}, host = 'grove-2'): Configuration {
  const result = read(args, environment, host);
  if (result.type !== 'configuration') throw new Error(result.type === 'mistake' ? result.message : result.text);
  return result.configuration;
}

describe('configuration', () => {
  test("unset settings use the engine's defaults", () => {
    const { replica, initialMembers, ...otherOptions } = accepted(minimalArgs).engine;
    expect(replica).toBe(2);
    expect(initialMembers).toHaveLength(3);
    expect(otherOptions).toEqual({ ...defaultEngineOptions, memoryMaxBytes: otherOptions.memoryMaxBytes });
    expect(otherOptions.memoryMaxBytes).toBeGreaterThan(0);
  });

  test.each(['%\n', ' %\r\n', '"%"'])("the superuser's digest can be written as %j", (form) => {
    const digest = 'super:2dBiE8Xi3dQ8uDGp0Nhc9OCMLYI=';
    expect(accepted(minimalArgs, { GROVE_SUPERUSER_DIGEST: form.replace('%', digest) }).engine.superuserDigest).toBe(digest);
  });

  test('settings can be set by environment variables, and flags take precedence', () => {
    const environment = {
      GROVE_REPLICA: '2',
      GROVE_MEMBERS: members,
      GROVE_DATA_DIR: '/tmp/grove',
      GROVE_CLIENT_PORT: '9001',
      GROVE_SNAPSHOT_EVERY_ENTRIES: '500',
    };
    expect(accepted([], environment)).toMatchObject({
      clientPort: 9001,
      dataDir: '/tmp/grove',
      engine: { replica: 2, snapshotEveryEntries: 500 },
    });
    expect(accepted(['--client-port', '9002'], environment).clientPort).toBe(9002);
  });

  test.each([
    [
      '--join without other members',
      ['--replica', '1', '--members', '1=h1:7420', '--data-dir', '/d', '--join'],
      'at least one member of the existing cluster',
    ],
    [
      '--form and --join',
      ['--replica', '1', '--members', '1=h1:7420,2=h2:7420', '--data-dir', '/d', '--join', '--form'],
      'mutually exclusive',
    ],
  ])('reports an error with a remedy for %s', (_description, args, words) => {
    const result = read(args);
    expect(result).toMatchObject({ type: 'mistake' });
    expect(result.type === 'mistake' ? result.message : '').toContain(words);
  });

  test('a replica bootstraps by itself only with --form', () => {
    expect([[], ['--form']].map((flags) => accepted([...minimalArgs, ...flags]).engine.form)).toEqual([false, true]);
  });

  test('an empty variable counts as unset', () => {
    expect(accepted(minimalArgs, { GROVE_CLIENT_PORT: '', GROVE_CLUSTER: '' })).toMatchObject({
      clientPort: 7410,
      engine: { clusterName: 'grove' },
    });
  });

  test('every numeric setting reaches the configuration', () => {
    for (const [flag, setting] of settings) {
      // The TLS port needs a certificate, so the tests of the TLS settings cover it.
      if (setting.kind !== 'number' || flag === 'zookeeper-tls-port') continue;
      // The test value must differ from the default, and still satisfy all constraints between settings.
      const value = { 'zookeeper-buffer-max-bytes': 65_537, 'heartbeat-interval-ms': 99 }[flag] ?? setting.initial + 1;
      const args = flag.startsWith('kubernetes-')
        ? ['--kubernetes-service', 'peers', '--data-dir', '/tmp/grove']
        : flag === 'data-max-bytes'
          ? [...minimalArgs, '--frame-max-bytes', '9000000']
          : [...minimalArgs, '--audit-log', 'stdout', '--zookeeper'];
      expect({ flag, found: JSON.stringify(accepted([...args, `--${flag}`, String(value)])).includes(`:${value}`) }).toEqual({
        flag,
        found: true,
      });
    }
  });

  test('no two settings have the same option', () => {
    const options = [...settings.values()].flatMap(({ option }) => option ?? []);
    expect(options).toEqual([...new Set(options)]);
  });

  test('--help lists every flag with its default and explains environment variables', () => {
    const result = read(['--help']);
    if (result.type !== 'text') throw new Error('no help');
    for (const flag of settings.keys()) expect(result.text).toContain(`--${flag} `);
    expect(result.text).toContain('GROVE_CLIENT_PORT');
    expect(result.text).toContain('Sessions and client limits');
    expect(result.text.split('\n').every((line) => line.length <= 110)).toBe(true);
  });

  test('--version prints the version', () => {
    expect(read(['--version'])).toEqual({ type: 'text', text: '1.2.3\n' });
  });

  test.each([
    ['1=[::1]:7420', [{ id: 1, peerAddress: '[::1]:7420', clientAddress: '[::1]:7410' }], '::1'],
    ['1=localhost:7421', [{ id: 1, peerAddress: 'localhost:7421', clientAddress: 'localhost:7411' }], '127.0.0.1'],
    ['1=grove-0.grove:7420/lb.example:443', [{ id: 1, peerAddress: 'grove-0.grove:7420', clientAddress: 'lb.example:443' }], '::'],
    ['1=[fd00::7]:7420', [{ id: 1, peerAddress: '[fd00::7]:7420', clientAddress: '[fd00::7]:7410' }], '::'],
    [' 1=127.0.0.1:7420,\n', [{ id: 1, peerAddress: '127.0.0.1:7420', clientAddress: '127.0.0.1:7410' }], '127.0.0.1'],
  ])('parses the members %s and derives the listen address', (list, expected, listenHost) => {
    const configuration = accepted(['--replica', '1', '--members', list, '--data-dir', 'd']);
    expect(configuration.engine.initialMembers).toEqual(expected);
    expect(configuration.listenHost).toBe(listenHost);
  });

  test('enables the ZooKeeper protocol and the listed four-letter words', () => {
    expect(accepted(minimalArgs).zooKeeper).toEqual({
      isOn: false,
      port: 2181,
      allowsPlaintext: false,
      tlsPort: null,
      adminPort: null,
      rehearsalPort: null,
      awaitsMigration: false,
      addressConnectionsMax: 0,
      words: new Set(['srvr', 'isro']),
      isReconfigOn: false,
      quotaWarnsOnly: false,
      bufferBytesMax: 14 * 1024 * 1024,
      knowsClientBuffer: false,
    });
    const { zooKeeper } = accepted([...minimalArgs, '--four-letter-words', 'mntr, ruok'], { GROVE_ZOOKEEPER: 'true' });
    expect(zooKeeper).toMatchObject({ isOn: true, words: new Set(['mntr', 'ruok']) });
    expect(accepted([...minimalArgs, '--four-letter-words', '*']).zooKeeper.words.size).toBe(15);
    // While the ZooKeeper protocol is disabled, another listener may use its port.
    expect(accepted([...minimalArgs, '--http-port', '2181']).httpPort).toBe(2181);
  });

  test('the replica ID of a pod is its ordinal plus one', () => {
    expect(accepted(['--replica', 'hostname', '--members', members, '--data-dir', 'd'], {}, 'grove-2').engine.replica).toBe(3);
  });

  test.each<[string, string[], RegExp]>([
    ['no replica', ['--members', members, '--data-dir', 'd'], /--replica \(GROVE_REPLICA\) is required/],
    ['a replica out of range', ['--replica', '10', '--members', members, '--data-dir', 'd'], /--replica '10' is invalid/],
    [
      'a repeated preferred leader',
      ['--replica', '1', '--members', members, '--data-dir', 'd', '--preferred-leaders', '2,2'],
      /distinct replica IDs/,
    ],
    ['no members', ['--replica', '1', '--data-dir', 'd'], /--members \(GROVE_MEMBERS\) is required/],
    ['no data directory', ['--replica', '1', '--members', members], /--data-dir \(GROVE_DATA_DIR\) is required/],
    ['a member list without this replica', ['--replica', '4', '--members', members, '--data-dir', 'd'], /must include this replica \(4\)/],
    ['a member twice', ['--replica', '1', '--members', '1=a:1000,1=b:1000', '--data-dir', 'd'], /lists replica 1 twice/],
    ['an address twice', ['--replica', '1', '--members', '1=a:1000,2=a:1000', '--data-dir', 'd'], /a:1000 to two replicas/],
    ['a member without a port', ['--replica', '1', '--members', '1=a', '--data-dir', 'd'], /'1=a' is invalid; expected N=HOST/],
    ['a ZooKeeper buffer larger than the client backlog', [...minimalArgs, '--zookeeper-buffer-max-bytes', '16777216'], /2 MiB below/],
    ['a port out of range', [...minimalArgs, '--client-port', '70000'], /from 0 to 65535/],
    ['an invalid number', [...minimalArgs, '--heartbeat-interval-ms', '5s'], /integer from 5/],
    ['equal ports', [...minimalArgs, '--client-port', '7420'], /must differ/],
    ["ZooKeeper's port equal to another", [...minimalArgs, '--zookeeper', '--zookeeper-port', '7430'], /--zookeeper-port must differ/],
    [
      'an unknown four-letter word',
      [...minimalArgs, '--four-letter-words', 'srvr,kill'],
      /--four-letter-words must be \* or a comma-separated subset of: conf, cons/,
    ],
    [
      'inverted election timeouts',
      [...minimalArgs, '--election-timeout-min-ms', '500'],
      /must not exceed --election-timeout-max-ms \(450\)/,
    ],
    ['too long a heartbeat interval', [...minimalArgs, '--heartbeat-interval-ms', '200'], /at most a third/],
    ['a session timeout outside its bounds', [...minimalArgs, '--session-timeout-default-ms', '1000'], /must not exceed/],
    [
      'data larger than a frame',
      [...minimalArgs, '--data-max-bytes', '5000000', '--frame-max-bytes', '4194304'],
      /--frame-max-bytes must exceed --data-max-bytes/,
    ],
    ['an unknown flag', [...minimalArgs, '--colour', 'red'], /unknown option '--colour'/],
    ['an unexpected argument', [...minimalArgs, 'red'], /too many arguments/],
    ['an unknown level', [...minimalArgs, '--log-level', 'loud'], /Expected one of: debug, info, warn, error/],
    ['a cluster name with a space', [...minimalArgs, '--cluster', 'a b'], /--cluster must be/],
    [
      'a host name without a number',
      ['--replica', 'hostname', '--members', members, '--data-dir', 'd'],
      /does not end in a dash and a number/,
    ],
  ])('reports a one-line error for %s', (_case, args, expected) => {
    const result = read(args, {}, 'laptop');
    expect(result.type).toBe('mistake');
    if (result.type !== 'mistake') return;
    expect(result.message).toMatch(expected);
    expect(result.message).not.toContain('\n');
  });

  test('an error in an environment variable names the variable', () => {
    const result = read(minimalArgs, { GROVE_HTTP_PORT: 'x' });
    expect(result).toMatchObject({ type: 'mistake', message: expect.stringMatching(/^GROVE_HTTP_PORT='x' is invalid\./) as unknown });
  });

  test('environment variable names are derived from flag names', () => {
    expect(environmentName('data-dir')).toBe('GROVE_DATA_DIR');
  });
});

describe('a StatefulSet pod', () => {
  const pod = {
    GROVE_KUBERNETES_SERVICE: 'grove-peers',
    GROVE_DATA_DIR: '/data',
    KUBERNETES_SERVICE_HOST: 'fd00::1',
    KUBERNETES_SERVICE_PORT: '6443',
  };
  const of = (hostname: string, more: Record<string, string> = {}): unknown => {
    const result = readConfiguration([], { ...pod, ...more }, hostname, '1');
    return result.type === 'configuration' ? result.configuration : result;
  };

  it('derives its ID, members and API address from its hostname and environment', () => {
    expect(of('grove-4')).toMatchObject({
      engine: {
        replica: 5,
        joinsOnly: true,
        initialMembers: { length: 5, 4: { id: 5, peerAddress: 'grove-4.grove-peers:7420', clientAddress: 'grove-4.grove-peers:7410' } },
      },
      listenHost: '::',
      statefulSet: {
        name: 'grove',
        ordinal: 4,
        forms: false,
        api: { host: 'fd00::1', port: 6443 },
        accountDir: '/var/run/secrets/kubernetes.io/serviceaccount',
      },
    });
    expect(of('my-grove-0.grove-peers.ns.svc.cluster.local')).toMatchObject({
      engine: { initialMembers: { length: 3 } },
      statefulSet: { name: 'my-grove', forms: true },
    });
    // A pod ordinal beyond the maximum cluster size is not a configuration error.
    expect(of('grove-9')).toMatchObject({ statefulSet: { ordinal: 9 } });
    expect(of('grove-0', { GROVE_JOIN: 'true' })).toMatchObject({ statefulSet: { forms: false } });
  });

  it.each([
    ['grove-0', { GROVE_MEMBERS: '1=grove-0.grove-peers:7420' }, 'GROVE_MEMBERS'],
    ['grove-0', { GROVE_REPLICA: '1' }, 'remove GROVE_REPLICA'],
    ['grove-0', { GROVE_FORM: 'true' }, 'GROVE_FORM'],
    ['grove-0', { GROVE_KUBERNETES_SERVICE: 'grove peers' }, 'serviceName'],
    ['grove-0', { GROVE_PEER_PORT: '0' }, 'ports'],
    ['laptop', {}, "'laptop'"],
    ['grove-0', { GROVE_SHUTDOWN_PAUSE_MS: '6000' }, '--shutdown-timeout-ms'],
  ])('reports an error for the hostname %s with %j', (hostname, more, word) => {
    expect(of(hostname, more)).toMatchObject({ type: 'mistake', message: expect.stringContaining(word) as string });
  });
});
