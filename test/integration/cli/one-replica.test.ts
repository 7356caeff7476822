import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect, status } from '@grove/typescript';
import type { Command } from 'commander';
import { describeProgram, run } from '@grove/cli/internal/program';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';
import { GroveCluster } from '../../cluster/grove-cluster';
import { startMisaddressed } from '../../cluster/misaddressed-cluster';
import { freePorts } from '../../cluster/ports';
import { newDataDirectory } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 30_000;
const MINUTES = 60_000;
const TICK_MS = 100;
const SUPER = { GROVE_AUTH: 'digest:super:secret' };
/** Findings that depend on the load of the test machine, or on its lack of TLS, and not on reachability. */
const RELEVANT =
  /^(no-leader|no-spare|nobody-answers|replica-down|replica-hangs|not-reached|not-examined|cut-off|endpoint-dead|superuser-differs)$/;

interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

interface Finding {
  readonly name: string;
  readonly replicas: readonly number[];
  readonly remedy: string;
}

async function grove(endpoint: string, line: string, environment: Readonly<Record<string, string>> = SUPER): Promise<Ran> {
  let out = '';
  let err = '';
  const code = await run(
    line.split(' '),
    { GROVE_ENDPOINTS: endpoint, ...environment },
    {
      out: (text) => (out += typeof text === 'string' ? text : Buffer.from(text).toString('utf8')),
      note: (text) => (err += `${text}\n`),
      progress: () => undefined,
      isInteractive: false,
      readStdin: () => Promise.resolve(new Uint8Array(0)),
      interrupted: new Promise(() => undefined),
    },
  );
  return { code, out, err };
}

/** Repeats `grove check` until it reports the expected findings, and returns their remedies. */
function untilFound(endpoint: string, expected: readonly string[], environment = SUPER as Record<string, string>): Promise<string> {
  return until(`grove check finds [${expected.join(', ')}]`, WAIT_MS, async () => {
    const { out, err } = await grove(endpoint, 'check --json', environment);
    if (out === '') throw new Error(err);
    const findings = (JSON.parse(out) as { readonly findings: readonly Finding[] }).findings.filter(({ name }) => RELEVANT.test(name));
    expect(findings.map(({ name, replicas }) => [name, ...replicas].join(' ')).sort()).toEqual(expected.toSorted());
    return `remedies: ${findings.map(({ remedy }) => remedy).join('\n')}`;
  });
}

function commandsOf(command: Command, prefix = ''): string[] {
  return command.commands.flatMap((each) => [
    ...(each.commands.length === 0 || each.name() === 'leader' ? [prefix + each.name()] : []),
    ...commandsOf(each, `${prefix}${each.name()} `),
  ]);
}

const clusterIdOf = (cluster: GroveCluster, id = 1): Promise<string> =>
  until('the replica has a cluster ID', WAIT_MS, async () => (await status(cluster.endpoint(id))).clusterId);

describe('a cluster whose advertised addresses lead to another cluster', () => {
  let other: GroveCluster;
  let own: GroveCluster;
  let ownId = '';

  beforeAll(async () => {
    // Each scan for expired znodes appends a log entry, which would look like a write by one of the commands.
    other = await GroveCluster.start({ name: 'reach-other', flags: { ...superuser.flags, 'reap-interval-ms': 30 * MINUTES } });
    own = await startMisaddressed({ name: 'reach-own', flags: superuser.flags }, (id) => other.endpoint(id));
    await clusterIdOf(other);
    for (const id of own.ids) ownId = await clusterIdOf(own, id);
    await grove('', `tls init localhost --dir ${own.directory}/tls`, {});
    mkdirSync(join(own.directory, 'files'));
    writeFileSync(join(own.directory, 'files', 'a'), 'a');
    writeFileSync(join(own.directory, 'multi.json'), '[{"op":"create","path":"/m"}]');
    writeFileSync(join(own.directory, 'policy.json'), '{"anonymous":true,"roles":[{"name":"admin","members":["user:alice"]}],"rules":[]}');
  }, 2 * MINUTES);
  afterAll(() => Promise.all([own.close(), other.close()]), MINUTES);

  /** Every command that contacts a cluster, in an order in which each succeeds: name, arguments and expected output. */
  const commands: readonly (readonly [string, string, RegExp?])[] = [
    ['status', '', /^(?:.*\n){4}$/],
    ['check', '', /3 of 3 replicas are up/],
    ['leader', '', /^replica \d is the leader/],
    ['leader transfer', '', /is now the leader/],
    ['create', '/a x'],
    ['set', '/a y'],
    ['get', '/a', /^y/],
    ['stat', '/a'],
    ['exists', '/a'],
    ['ls', '/'],
    ['sync', '/'],
    ['count', '/'],
    ['ephemerals', ''],
    ['multi', 'DIR/multi.json'],
    ['watch', '/a -n 1'],
    ['acl get', '/a'],
    ['acl set', '/a world:anyone:cdrwa'],
    ['whoami', ''],
    ['quota set', '/a --count 10'],
    ['quota list', ''],
    ['quota remove', '/a'],
    ['lock', '/lock -- true'],
    ['elect', '/election -- true'],
    ['register', '/service x -- true'],
    ['holders', '/lock'],
    ['queue put', '/queue x'],
    ['queue show', '/queue', /no worker/],
    ['queue dead list', '/queue', /no dead letters/],
    ['queue dead retry', '/queue --all'],
    ['queue dead delete', '/queue --all --yes'],
    ['import', 'DIR/files /files'],
    ['export', '/files DIR/exported'],
    ['backup save', 'DIR/backup'],
    ['put', '/b x'],
    ['cp', '/b /c'],
    ['mv', '/c /d'],
    ['tree', '-d /d', /= x/],
    ['rm', '-r /a /files'],
    ['backup restore', 'DIR/backup /files'],
    ['sessions', '', /^SESSION_ID +127\.0\.0\.1:\d+ +THIRD /m],
    ['top', '-n 100', /^127\.0\.0\.1\S* +THIRD /m],
    ['session close', 'SESSION_ID'],
    ['log', '/a', /deleted {2}\/a/],
    ['diff', '/b --from ZXID', /^created {2}\/b/],
    ['restore', '/ --at ZXID --missing-only'],
    ['history status', '', /^(?:.*\n){4}$/],
    ['history purge', '--yes', /on 3 of 3 replicas/],
    ['init', ''],
    ['member list', ''],
    ['member add', '4=SPARE --observer'],
    ['member move', '4=SPARE'],
    ['member promote', '4 --dry-run'],
    ['member remove', '4'],
    ['member demote', 'THIRD --dry-run'],
    ['member raise', ''],
    ['access init', 'alice --open'],
    ['access show', ''],
    ['access user add', 'bob'],
    ['access user password', 'bob'],
    ['access role add', 'readers user:bob'],
    ['access grant', '/m role:readers read'],
    ['access deny', '/m user:bob'],
    ['access undeny', '/m user:bob'],
    ['access revoke', '/m role:readers'],
    ['access role remove', 'readers'],
    ['access close', ''],
    ['access anonymous', 'on'],
    ['access apply', 'DIR/policy.json'],
    ['access user remove', 'bob'],
    ['access remove', '--force'],
  ];

  /** The commands that contact a cluster, but that do not exit, or need TLS or a ZooKeeper. */
  const testedElsewhere = [
    ['console', '--port 0'],
    ['access team add', 'billing --dir DIR/tls'],
    ['migrate run', '--offline --allow unfenced DIR/files'],
    ['migrate verify', 'DIR/files'],
    ['migrate rehearse', 'DIR/files'],
    ['migrate back', 'DIR/files'],
    ['migrate unfence', 'DIR/files'],
  ] as const;

  function lineOf(name: string, args: string, values: Readonly<Record<string, string | number>>): string {
    const filled = Object.entries({ DIR: own.directory, ...values }).reduce((text, [key, value]) => text.replace(key, value), args);
    return `${name} ${filled}`.trim();
  }

  test('the table has every command', () => {
    const local = [
      'version',
      'start',
      'shell',
      'completion',
      'complete',
      'backup inspect',
      'backup verify',
      'backup list',
      'backup drill',
      'backup export',
      'migrate check',
      'migrate serve',
      ...['init', 'host', 'client', 'renew', 'revoke', 'list', 'keep-secrets'].map((name) => `tls ${name}`),
    ];
    expect([...[...commands, ...testedElsewhere].map(([name]) => name), ...local].sort()).toEqual(commandsOf(describeProgram()).sort());
  });

  test.each([
    ['endpoints of two clusters', () => `${own.endpoint(1)},${other.endpoint(1)}`, () => ({})],
    ['an endpoint that contradicts GROVE_CLUSTER_ID', () => other.endpoint(1), () => ({ GROVE_CLUSTER_ID: ownId })],
  ])(
    'every command refuses %s',
    async (_, endpoints, environment) => {
      for (const [name, args] of [...commands, ...testedElsewhere]) {
        const line = lineOf(name, args, { SESSION_ID: 1, THIRD: 3, ZXID: 1 });
        const result = await grove(endpoints(), line, { ...SUPER, ...environment() });
        expect({ line, ...result }).toEqual({ line, code: 1, out: '', err: expect.stringContaining('WRONGCLUSTER') as string });
      }
    },
    2 * MINUTES,
  );

  test(
    'every command works through one follower, and none touches the other cluster',
    async () => {
      const before = await other.status(await other.leader());
      const [sparePeer, spareClient] = await freePorts(2);
      const leader = await own.leader();
      const [entry = 0, third = 0] = own.ids.filter((id) => id !== leader);
      const client = await connect({ endpoints: [own.endpoint(third)] });
      await client.exists('/');
      const values = {
        SESSION_ID: client.sessionId,
        ZXID: client.lastZxid,
        THIRD: third,
        SPARE: `127.0.0.1:${sparePeer}/127.0.0.1:${spareClient}`,
      };
      const failures: unknown[] = [];
      for (const [name, args, output = /^/] of commands) {
        const line = lineOf(name, args, values);
        const writer = name === 'watch' ? setInterval(() => void client.setData('/a', 'z').catch(() => undefined), 100) : undefined;
        const result = await grove(own.endpoint(entry), line, { ...SUPER, GROVE_CLUSTER_ID: ownId });
        clearInterval(writer);
        const expected = new RegExp(
          output.source.replace('SESSION_ID', String(values.SESSION_ID)).replace('THIRD', String(third)),
          output.flags,
        );
        if (result.code !== 0 || !expected.test(result.out)) failures.push({ line, ...result });
      }
      await client.close();
      expect(failures).toEqual([]);
      expect((await grove(own.endpoint(entry), 'status')).out.split(ownId)).toHaveLength(4);
      expect(JSON.parse((await grove(own.endpoint(entry), '--json status')).out)).toMatchObject([{ endpoint: own.endpoint(entry) }]);
      expect((await grove(own.endpoint(entry), lineOf('backup inspect', 'DIR/backup', {}))).out).toContain(ownId);
      const { term, appliedIndex } = before;
      expect(await other.status(before.replica)).toMatchObject({ role: 'leader', term, appliedIndex });
    },
    3 * MINUTES,
  );

  test(
    'a relayed request needs the same permission as a direct one',
    async () => {
      const entry = own.endpoint(await own.follower());
      expect(await grove(entry, 'leader', {})).toMatchObject({ code: 0 });
      expect(await grove(entry, 'leader transfer', {})).toMatchObject({ code: 1, err: expect.stringContaining('NOAUTH') as string });
      expect(await grove(entry, 'sessions', { GROVE_AUTH: 'digest:super:wrong' })).toMatchObject({ code: 1, out: '' });
    },
    MINUTES,
  );

  test(
    'hung and stopped members are reported, without advice to replace them or to recover',
    async () => {
      const leader = await own.leader();
      const [entry = 0, third = 0] = own.ids.filter((id) => id !== leader);
      own.pause(third);
      await untilFound(own.endpoint(entry), [`replica-hangs ${third}`, 'no-spare']);
      await own.kill(third);
      expect(await untilFound(own.endpoint(entry), [`replica-down ${third}`, 'no-spare'])).not.toContain('member move');
      for (const line of ['status', 'sessions', 'top'])
        expect((await grove(own.endpoint(entry), line)).err).toContain(`grove: replica ${third}: peer address`);
      expect(await grove(own.endpoint(entry), 'status')).toMatchObject({ code: 0, err: expect.stringContaining('ECONNREFUSED') as string });
      await own.kill(leader);
      expect(await untilFound(own.endpoint(entry), ['no-leader', `replica-down ${third}`, `replica-down ${leader}`])).not.toContain(
        'recover',
      );
    },
    2 * MINUTES,
  );
});

test(
  'grove check names the missing member while a cluster is bootstrapping, and no command advises recovery or `grove start`',
  async () => {
    const cluster = await GroveCluster.make({ name: 'reach-bootstrap' });
    try {
      cluster.startReplica(1);
      const remedies = await untilFound(cluster.endpoint(1), ['no-leader']);
      expect(remedies).toContain('--members');
      const { err } = await grove(cluster.endpoint(1), '--timeout 1 ls /');
      expect(err).toContain('waiting to bootstrap');
      expect(remedies + err).not.toMatch(/recover --|member move/);
      for (const line of ['member list', 'member add 4=127.0.0.1:7424', 'member raise'])
        expect(await grove(cluster.endpoint(1), `--timeout 1 ${line}`)).toEqual({ code: 1, out: '', err });

      cluster.startReplica(2);
      const report = async (): Promise<string> => (await grove(cluster.endpoint(1), '--timeout 1 check')).out;
      await until('replica 2 is seen', WAIT_MS, async () => (await report()).includes('2 of 3 initial members have started'));
      const out = await report();
      expect(out).toMatch(/waiting for replica 3 \(127\.0\.0\.1:\d+\)/);
      expect(out).not.toMatch(/waiting for replica 2|level-not-raised/);
    } finally {
      await cluster.close();
    }
  },
  MINUTES,
);

test(
  'the environment variables of a pod configure TLS and credentials, and a client certificate counts in relayed requests',
  async () => {
    const directory = newDataDirectory('reach-tls');
    const authority = new TestAuthority('CN=Root');
    const file = (name: string, content: Buffer): string => {
      writeFileSync(join(directory, name), content);
      return join(directory, name);
    };
    const [server, admin] = [authority.issue('CN=server'), authority.issue('CN=admin')];
    const [ca, cert, key] = [file('ca.crt', authority.cert), file('server.crt', server.cert), file('server.key', server.key)];
    const peers = new TestAuthority('CN=Peers');
    const peer = { ...peers.issue('CN=peer'), ca: peers.cert };
    const tls = [
      ...Object.entries({ ca, cert, key }).map(([name, path]) => [`client-tls-${name}`, path]),
      ...(['ca', 'cert', 'key'] as const).map((name) => [`peer-tls-${name}`, file(`peer-${name}`, peer[name])]),
    ];
    const flags = { ...(Object.fromEntries(tls) as Record<string, string>), ...superuser.flags, 'superuser-x509': 'CN=admin' };
    const unused = await freePorts(3);
    const cluster = await startMisaddressed({ name: 'reach-tls', flags, directory }, (id) => `127.0.0.1:${unused[id - 1]}`);
    try {
      const endpoint = cluster.endpoint(await cluster.follower());
      const trust = { GROVE_TLS_CA: ca, GROVE_TLS_SERVER_NAME: 'localhost' };
      const certificate = { GROVE_TLS_CERT: file('admin.crt', admin.cert), GROVE_TLS_KEY: file('admin.key', admin.key) };
      await untilFound(endpoint, [], { ...trust, ...SUPER });
      await untilFound(endpoint, [], { ...trust, ...certificate });
      expect(await grove(endpoint, 'leader transfer', trust)).toMatchObject({ code: 1, err: expect.stringContaining('NOAUTH') as string });
      expect(await grove(endpoint, 'status', { ...trust, GROVE_TLS_SERVER_NAME: 'other.invalid' })).toMatchObject({ code: 1 });
    } finally {
      await cluster.close();
      rmSync(directory, { recursive: true });
    }
  },
  2 * MINUTES,
);

test(
  '--timeout ends every command whose token the replica cannot check',
  async () => {
    const sockets: Socket[] = [];
    const silentIssuer = createServer((socket) => sockets.push(socket.on('error', () => undefined)));
    await new Promise<void>((resolve) => silentIssuer.listen(0, '127.0.0.1', resolve));
    const issuer = `https://127.0.0.1:${(silentIssuer.address() as AddressInfo).port}`;
    const claims = { iss: issuer, aud: 'grove', sub: 'alice', exp: Math.floor(Date.now() / 1_000) + 3_600 };
    const parts = [{ alg: 'RS256', kid: 'one' }, claims, 'signature'].map((part) =>
      Buffer.from(JSON.stringify(part)).toString('base64url'),
    );
    const flags = { ...superuser.flags, 'token-issuer': issuer, 'token-audience': 'grove' };
    try {
      await withCluster({ name: 'reach-token', replicas: 1, flags }, async (cluster) => {
        const lines = [
          'ls /',
          'watch /',
          'lock /l -- true',
          'holders /l',
          'check',
          'top',
          'sessions',
          'session close 1',
          'leader transfer',
        ];
        lines.push('member raise', 'access show', `backup save ${cluster.directory}/backup`, `export / ${cluster.directory}/exported`);
        // The commands' timers run in this process. Unlike a clock, a count of timer ticks stands still while the process is stalled.
        let ticks = 0;
        const ticker = setInterval(() => (ticks += 1), TICK_MS);
        const results = await Promise.all(
          lines.map(async (line) => {
            const { code } = await grove(cluster.endpoint(1), `--timeout 1 ${line}`, { GROVE_AUTH: `bearer:${parts.join('.')}` });
            return { line, code, seconds: (ticks * TICK_MS) / 1_000 };
          }),
        ).finally(() => clearInterval(ticker));
        // The replica itself gives up on the issuer after 5 s. The limit is lower because every tick is a little late.
        expect(results.filter(({ code, seconds }) => code !== 1 || seconds >= 4.5)).toEqual([]);
        const checked = await grove(cluster.endpoint(1), 'check', { GROVE_AUTH: `bearer:${parts.join('.')}` });
        expect(checked).toEqual({ code: 1, out: '', err: expect.stringContaining('could not verify the token') as string });
      });
    } finally {
      for (const socket of sockets) socket.destroy();
      silentIssuer.close();
    }
  },
  MINUTES,
);
