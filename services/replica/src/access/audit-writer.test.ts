import { appendFileSync, readFileSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { AuditedOperation } from '@grove/engine';
import { writeTempFiles } from '../testing/certificates.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { AuditFile } from './audit-file';
import { AuditWriter } from './audit-writer';

const principal = {
  identities: [],
  names: ['digest:b"o\nb:HASH'],
  address: '::1',
  isSuperuser: false,
  isAdmitted: true,
  revoked: null,
  expiresAtMs: Infinity,
};

function write(path: string | Buffer, zxid = 1): AuditedOperation {
  const buffer = Buffer.from(path);
  return { principal, sessionId: 7, zxid, timeMs: 1, operation: 'setData', code: 0, buffer, pathStart: 0, pathEnd: buffer.length };
}

const parsed = (text: string) =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);

test('client input is escaped so that each record stays on one line, including on stdout', async () => {
  const logger = new SilentLogger();
  const audit = await AuditWriter.open({ file: null, bytesMax: 0 }, logger, () => undefined);
  const cases = [
    ['/a', '/a', 0],
    ['/"}\n{"\\é', '/"}\n{"\\é', 999_999_999],
    [Buffer.of(0x2f, 0xff), '/\ufffd', 1_000_000_001],
    ['\0'.repeat(5_000), `${'\0'.repeat(4_096)}…`, Number.MAX_SAFE_INTEGER],
  ] as const;
  for (const [path, , zxid] of cases) audit.record(write(path, zxid));
  await audit.close();
  const common = {
    time: '1970-01-01T00:00:00.001Z',
    identity: ['digest:b"o\nb'],
    address: '::1',
    session: 7,
    operation: 'setData',
    result: 'OK',
  };
  expect(parsed(logger.lines[0]?.message ?? '')).toEqual(cases.map(([, path, zxid]) => ({ ...common, path, zxid })));
});

test('records lost to a failing or slow disk are counted in the metric and in the audit log', async () => {
  const written: string[] = [];
  let lost = 0;
  const sink = {
    write: (lines: Uint8Array) => (written.push(String(lines)) === 1 ? Promise.reject(new Error('ENOSPC')) : Promise.resolve()),
    close: () => Promise.resolve(),
  };
  const audit = new AuditWriter(sink, 0, new SilentLogger(), (lines) => (lost += lines));
  const long = write('x'.repeat(4_000));
  for (let line = 0; line < 5_000; line += 1) audit.record(long);
  await audit.close();
  const lines = parsed(written[1] ?? '');
  expect(lines.pop()).toMatchObject({ operation: 'linesLost', count: lost });
  expect(lost).toBeGreaterThan(500);
  expect(lines.length + lost).toBe(5_000);
});

test('a flood of denied requests is counted and does not crowd out records of writes or of other addresses', async () => {
  const logger = new SilentLogger();
  const audit = await AuditWriter.open({ file: null, bytesMax: 0 }, logger, () => undefined);
  const refusal = { ...write('x'.repeat(4_000)), code: -102 };
  for (let line = 0; line < 5_000; line += 1) audit.record(refusal);
  audit.record({ ...refusal, principal: { ...principal, address: '::2' } });
  audit.record(write('/a'));
  await audit.close();
  expect(parsed(logger.lines[0]?.message ?? '').slice(16)).toMatchObject([
    { address: '::2' },
    { path: '/a' },
    { operation: 'refusalsOmitted', count: 4_984 },
  ]);
});

test('the log rotates through ten files, and startup finds the last complete record', async () => {
  const files = writeTempFiles({ audit: '' });
  const path = files.file('audit');
  const file = new AuditFile(path, 250);
  for (let zxid = 10; zxid < 50; zxid += 1) await file.write(Buffer.from(`{"zxid":${zxid}}\n`));
  await file.close();
  expect(readdirSync(dirname(path))).toHaveLength(10);
  expect(parsed(readFileSync(`${path}.9`, 'utf8'))).toEqual([{ zxid: 30 }, { zxid: 31 }]);
  appendFileSync(path, '{"zxid":50');
  expect(await file.begin()).toBe(49);
  await file.close();
  expect(readFileSync(path, 'utf8')).toMatch(/50\n$/);
  files.remove();
});
