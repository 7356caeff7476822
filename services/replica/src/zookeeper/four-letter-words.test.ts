import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ErrorCode } from '@grove/wire';
import { serveEachTest, engine, server, port, serve, dial, connectWithSession, refused, sockets } from './connection.testkit';
import { FourLetterWords } from './four-letter-words';

serveEachTest();

describe('four-letter words', () => {
  async function runCommand(word: string): Promise<string> {
    const socket = connect(port, '127.0.0.1', () => socket.write(word));
    sockets.push(socket);
    let text = '';
    socket.setEncoding('utf8');
    socket.on('data', (piece: string) => (text += piece));
    await new Promise((resolve) => socket.once('close', resolve));
    return text;
  }

  test('srvr is enabled by default, a disabled command returns a notice, and an unknown command gets no response', async () => {
    await connectWithSession();
    const words = (await runCommand('srvr')).split('\n').map((line) => line.replace(/:.*/, ''));
    expect(words).toEqual([
      'Zookeeper version',
      'Latency min/avg/max',
      'Received',
      'Sent',
      'Connections',
      'Outstanding',
      'Zxid',
      'Mode',
      'Node count',
      '',
    ]);
    expect(await runCommand('mntr')).toBe('mntr is not executed because it is not in the whitelist.\n');
    expect(await runCommand('quit')).toBe('');
    expect(await runCommand('isro')).toBe('rw');
  });

  test('all commands work if all are enabled', async () => {
    await server.close(0);
    const dataDir = mkdtempSync(join(tmpdir(), 'grove-words-'));
    for (const directory of ['log', 'snapshots', 'snapshots/1']) mkdirSync(join(dataDir, directory));
    for (const [file, bytes] of [
      ['log/a', 70],
      ['snapshots/b', 300],
      ['snapshots/1/c', 1_000],
    ] as const)
      writeFileSync(join(dataDir, file), Buffer.alloc(bytes));
    await serve('--four-letter-words', '*', '--data-dir', dataDir);
    engine.state = {
      ...engine.state,
      config: {
        members: [
          { id: 1, incarnation: 'a', voter: true, peerAddress: '127.0.0.1:7421', clientAddress: '127.0.0.1:7411' },
          { id: 2, incarnation: 'b', voter: false, peerAddress: '127.0.0.1:7422', clientAddress: '127.0.0.1:7412' },
        ],
      },
    };
    engine.inspection = {
      sessions: [{ id: 0x1a, timeoutMs: 9_000, ephemeralCount: 2 }],
      ephemerals: [
        { sessionId: 0x1a, path: '/e' },
        { sessionId: 0x1a, path: '/f' },
      ],
      watches: [
        { sessionId: 0x1a, path: '/w' },
        { sessionId: 0x1b, path: '/w' },
      ],
      watchCount: 3,
      configZxid: 0x2c,
      inStep: [2],
      connected: [2],
    };
    await connectWithSession();
    expect(await runCommand('ruok')).toBe('imok');
    expect(await runCommand('wchs')).toBe('2 connections watching 1 paths\nTotal watches:2\n');
    expect(await runCommand('wchp')).toBe('/w\n\t0x1a\n\t0x1b\n');
    expect(await runCommand('wchc')).toBe('0x1a\n\t/w\n0x1b\n\t/w\n');
    expect(await runCommand('dump')).toContain('Sessions with Ephemerals (1):\n0x1a:\n\t/e\n\t/f\n');
    expect(await runCommand('stat')).toMatch(/Clients:\n \/127\.0\.0\.1:[0-9]+\[1\]\(queued=0,recved=0,sent=1\)/);
    expect(await runCommand('cons')).toMatch(/\[1\]\(queued=0,recved=0,sent=1,sid=0x10000000000,lop=NA,est=[0-9]+,to=9000,/);
    const settings = await runCommand('conf');
    expect(settings).toContain('server.2=127.0.0.1:7422:7423:observer\nversion=2c\n');
    expect(settings).toContain(
      `dataDir=${join(dataDir, 'snapshots')}\ndataDirSize=1300\ndataLogDir=${join(dataDir, 'log')}\ndataLogSize=70\n`,
    );
    expect(settings).toContain('maxClientCnxns=0\nmaxCnxns=50000\n');
    expect(await runCommand('envi')).toMatch(/^zookeeper\.version=3\.9\.5-grove-/m);
    expect(await runCommand('dirs')).toBe('datadir_size: 1300\nlogdir_size: 70\n');
    const monitored = new Map((await runCommand('mntr')).split('\n').map((line) => line.split('\t') as [string, string]));
    const metricValues = (...names: string[]): (string | undefined)[] => names.map((name) => monitored.get(`zk_${name}`));
    expect(metricValues('server_state', 'ephemerals_count', 'znode_count')).toEqual(['leader', '2', '12']);
    expect(metricValues('watch_count')).toEqual(['3']);
    expect(metricValues('learners', 'synced_followers', 'synced_observers', 'quorum_size')).toEqual(['1', '0', '1', '1']);
    const { inspection } = engine;
    engine.inspection = { ...inspection, inStep: [], connected: [] };
    expect(await runCommand('mntr')).toContain('zk_learners\t0\n');
    engine.inspection = inspection;
    // A voter that is being removed still counts as a voter until the membership change completes.
    engine.state = { ...engine.state, config: { members: engine.state.config.members, joint: { votersBefore: [1, 2], leaving: [2] } } };
    expect(await runCommand('mntr')).toMatch(/zk_quorum_size\t2\n[^]*zk_synced_followers\t1\nzk_synced_observers\t0\n/);
    // The counters reflect one client's connect request and its response.
    expect(metricValues('connection_request_count', 'response_bytes', 'auth_failed_count', 'connection_rejected')).toEqual([
      '1',
      '41',
      '0',
      '0',
    ]);
    expect(Number(metricValues('bytes_received_count')[0])).toBeGreaterThan(45);
    const [open = 0, max = 0] = metricValues('open_file_descriptor_count', 'max_file_descriptor_count').map(Number);
    if (process.platform === 'linux') expect([open > 5, max > open]).toEqual([true, true]);
    expect(await runCommand('srst')).toBe('Server stats reset.\n');
    expect(await runCommand('crst')).toBe('Connection stats reset.\n');
    engine.state = { ...engine.state, ready: false };
    expect(await runCommand('srvr')).toBe('This ZooKeeper instance is not currently serving requests\n');
    expect(await runCommand('isro')).toBe('ro');
    rmSync(dataDir, { recursive: true });
  });

  test('a command runs once, regardless of chunking or trailing bytes', async () => {
    await server.close(0);
    const commandSpy = jest.spyOn(FourLetterWords.prototype, 'answer');
    await serve('--four-letter-words', 'dirs', '--data-dir', '/nowhere');
    const client = await dial();
    const { socket } = client;
    let text = '';
    socket.removeAllListeners('data').on('data', (piece: Buffer) => (text += piece.toString()));
    socket.setNoDelay(true);
    for (const letter of `dirs${'\n'.repeat(200)}`) {
      socket.write(letter);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await client.until(({ kind }) => kind === 'closed');
    expect(text).toBe('datadir_size: 0\nlogdir_size: 0\n');
    expect(commandSpy.mock.calls).toEqual([['dirs']]);
    commandSpy.mockRestore();
  });

  test('rejections are counted', async () => {
    await server.close(0);
    await serve('--four-letter-words', 'mntr,conf', '--zookeeper-address-connections-max', '2');
    const { client } = await connectWithSession();
    expect(await client.request({ type: 'auth', scheme: 'nonsense', proof: new Uint8Array(0) })).toMatchObject({
      error: ErrorCode.AUTHFAILED,
    });
    await client.until(({ kind }) => kind === 'closed');
    const both = [await connectWithSession(), await connectWithSession()];
    const third = await dial();
    expect(await third.until(() => false)).toEqual({ kind: 'closed' });
    for (const { client: gone } of both) gone.socket.destroy();
    await engine.until(() => both.every(({ stream }) => stream.isDisconnected));
    const counted = await runCommand('mntr');
    expect(refused).toEqual(['auth_failed', 'too_many_of_address']);
    expect(counted).toContain('zk_connection_rejected\t1\n');
    expect(counted).toContain('zk_auth_failed_count\t1\n');
    expect(await runCommand('conf')).toContain('maxClientCnxns=2\n');
  });
});
