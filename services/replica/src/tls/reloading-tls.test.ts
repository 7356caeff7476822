import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readTls, type Tls } from '../configuration/tls';
import { writeTempFiles, TestAuthority } from '../testing/certificates.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { ReloadingTls } from './reloading-tls';

const authority = new TestAuthority('CN=One');
const next = new TestAuthority('CN=Two');
const dayMs = 86_400_000;
/** Certificate times have one-second precision. */
const startMs = Math.floor(Date.now() / 1_000) * 1_000;
const inDays = (days: number): Date => new Date(startMs + days * dayMs);
const old = authority.issue('CN=old', authority.cert, { until: inDays(30) });
const young = authority.issue('CN=young', authority.cert, { until: inDays(90) });

describe('certificate reloading', () => {
  const directories: { remove(): void }[] = [];
  afterAll(() => {
    for (const directory of directories) directory.remove();
  });

  function begin(side: 'client' | 'peer' = 'peer') {
    const files = writeTempFiles({ cert: old.cert, key: old.key, ca: old.ca });
    directories.push(files);
    const paths = { cert: files.file('cert'), key: files.file('key'), ca: files.file('ca') };
    const read = readTls('peer-tls', paths);
    if (read === null) throw new Error('nothing was read');
    const logger = new SilentLogger();
    const tls = new ReloadingTls(side, read, logger, 'localhost');
    const write = (updates: Partial<Record<keyof typeof paths, Buffer | string>>): void => {
      for (const [name, content] of Object.entries(updates)) writeFileSync(paths[name as keyof typeof paths], content);
    };
    /** Polls the certificate files until they have stopped changing. */
    const settle = async (nowMs = Date.now()): Promise<void> => {
      while (await tls.poll(nowMs));
    };
    return { paths, logger, tls, write, settle };
  }

  test('applies a change once the files are stable, and logs one line', async () => {
    const { tls, write, settle, logger } = begin();
    await settle();
    expect(logger.lines).toEqual([]);
    write(young);
    expect(await tls.poll(Date.now())).toBe(true);
    expect(tls.cert).toEqual(old.cert);
    expect(await tls.poll(Date.now())).toBe(false);
    expect([tls.cert, tls.key, tls.validity.endMs]).toEqual([young.cert, young.key, inDays(90).getTime()]);
    await settle();
    expect(logger.lines).toEqual([
      {
        level: 'info',
        message: 'reloaded the peer certificates',
        fields: { changed: '--peer-tls-cert, --peer-tls-key', validUntil: inDays(90).toISOString().replace('.000', '') },
      },
    ]);
  });

  test('if the files are written one at a time, applies them together', async () => {
    const { tls, write, settle, logger } = begin();
    const after = next.issue('CN=after');
    write({ cert: after.cert.subarray(0, 200) });
    await tls.poll(Date.now());
    write({ cert: after.cert });
    await tls.poll(Date.now());
    write({ key: after.key });
    await tls.poll(Date.now());
    write({ ca: Buffer.concat([authority.cert, next.cert]) });
    expect([await tls.poll(Date.now()), tls.cert]).toEqual([true, old.cert]);
    await settle();
    expect([tls.cert, tls.key, tls.ca?.length]).toEqual([after.cert, after.key, authority.cert.length + next.cert.length]);
    expect(logger.lines).toHaveLength(1);
  });

  const chain = Buffer.concat([young.cert, authority.cert]);
  test.each<[string, Partial<Record<'cert' | 'key' | 'ca', Buffer | string>>, RegExp]>([
    ['a certificate without its key yet', { cert: young.cert }, /^--peer-tls-key: '.*\/key' does not match the certificate in '.*\/cert'/],
    ['a key without its certificate yet', { key: young.key }, /^--peer-tls-key: '.*\/key' does not match the certificate/],
    ['half a certificate', { ...young, cert: young.cert.subarray(0, 300) }, /^--peer-tls-cert: '.*\/cert' is truncated/],
    ['a whole certificate and half of the next', { ...young, cert: chain.subarray(0, -30) }, /^--peer-tls-cert: .* is truncated/],
    ['one CA certificate and half of the next', { ca: chain.subarray(0, -30) }, /^--peer-tls-ca: '.*\/ca' is truncated/],
    ['half a key', { ...young, key: young.key.subarray(0, 80) }, /^--peer-tls-key: .* is truncated/],
    ['an empty file', { ca: '' }, /^--peer-tls-ca: .* contains no PEM certificate/],
    ['a certificate for servers only', authority.issue('CN=x', authority.cert, { isServerOnly: true }), /lacks a key usage/],
    ['a certificate of a CA that is not trusted yet', next.issue('CN=x', authority.cert), /other replicas would reject .* list both CAs/],
    ['a CA file without the current CA', { ca: next.cert }, /other replicas would reject/],
    ['a certificate for another host', authority.issue('CN=x', authority.cert, {}, ['other']), /must have the name localhost/],
    ['an expired certificate', authority.issue('CN=x', authority.cert, { until: inDays(-1) }), /^--peer-tls-cert: .* expired at 20/],
    [
      'a certificate that is not yet valid',
      authority.issue('CN=x', authority.cert, { from: inDays(1) }),
      /^--peer-tls-cert: .* is not valid until 20/,
    ],
  ])('%s: keeps the old certificates, logs the reason once and accepts valid files later', async (_description, files, reason) => {
    const { tls, write, settle, logger } = begin();
    write(files);
    for (let polls = 0; polls < 5; polls += 1) await settle();
    expect([tls.cert, tls.key, tls.ca]).toEqual([old.cert, old.key, old.ca]);
    expect(logger.lines).toMatchObject([{ level: 'warn', message: 'failed to reload the peer certificates; keeping the previous ones' }]);
    const loggedReason = String(logger.lines[0]?.fields['reason']);
    expect(loggedReason).toMatch(reason);
    expect(loggedReason).not.toMatch(/\n|BEGIN|MII/);
    write(young);
    await settle();
    expect([tls.cert, logger.lines.length]).toEqual([young.cert, 2]);
  });

  test('applies a not-yet-valid certificate once it becomes valid', async () => {
    const { tls, write, settle } = begin('client');
    const tomorrow = authority.issue('CN=x', authority.cert, { from: inDays(1) });
    write(tomorrow);
    await settle();
    expect(tls.cert).toEqual(old.cert);
    await settle(inDays(1).getTime());
    expect(tls.cert).toEqual(tomorrow.cert);
  });

  test('logs a temporarily missing file, and does not reload if it reappears unchanged', async () => {
    const { tls, paths, write, settle, logger } = begin();
    rmSync(paths.key);
    await settle();
    await settle();
    expect(logger.lines.map(({ fields }) => fields['reason'])).toEqual([
      `--peer-tls-key: '${paths.key}' cannot be read (ENOENT). The file does not exist; correct the path.`,
    ]);
    write(old);
    await settle();
    expect([tls.cert, logger.lines.length]).toEqual([old.cert, 1]);
  });

  test('reloads if only the CA bundle changed', async () => {
    const { tls, write, settle, logger } = begin();
    const both = Buffer.concat([authority.cert, next.cert]);
    write({ ca: both });
    await settle();
    expect([tls.cert, tls.ca]).toEqual([old.cert, both]);
    expect(logger.lines[0]?.fields['changed']).toBe('--peer-tls-ca');
  });

  test('renews a certificate whose CA file has never listed its own CA', async () => {
    const files = writeTempFiles({ cert: old.cert, key: old.key, ca: next.cert });
    directories.push(files);
    const read = readTls('peer-tls', { cert: files.file('cert'), key: files.file('key'), ca: files.file('ca') });
    const tls = new ReloadingTls('peer', read as Tls, new SilentLogger());
    for (const each of ['cert', 'key'] as const) writeFileSync(files.file(each), young[each]);
    while (await tls.poll(Date.now()));
    expect(tls.cert).toEqual(young.cert);
  });

  test('follows a Kubernetes-style symlink swap', async () => {
    const home = writeTempFiles({});
    directories.push(home);
    const directory = home.file('' as never);
    const volume = (name: string, tls: typeof old): void => {
      mkdirSync(join(directory, name));
      for (const each of ['cert', 'key', 'ca'] as const) writeFileSync(join(directory, name, each), tls[each]);
      symlinkSync(name, join(directory, '..data_tmp'));
      renameSync(join(directory, '..data_tmp'), join(directory, '..data'));
    };
    volume('..1', old);
    for (const each of ['cert', 'key', 'ca']) symlinkSync(join('..data', each), join(directory, each));
    const read = readTls('client-tls', { cert: join(directory, 'cert'), key: join(directory, 'key'), ca: join(directory, 'ca') });
    if (read === null) throw new Error('nothing was read');
    const tls = new ReloadingTls('client', read, new SilentLogger());
    volume('..2', young);
    rmSync(join(directory, '..1'), { recursive: true });
    while (await tls.poll(Date.now()));
    expect(tls.cert).toEqual(young.cert);
  });

  test('does not reread a pipe', async () => {
    const { tls, paths, settle, logger } = begin();
    rmSync(paths.key);
    execFileSync('mkfifo', [paths.key]);
    await settle();
    expect([tls.key, logger.lines]).toEqual([old.key, []]);
  });
});
