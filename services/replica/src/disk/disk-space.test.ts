import { tmpdir } from 'node:os';
import type * as DiskSpace from './disk-space';

jest.mock('node:fs', () => ({
  ...jest.requireActual<object>('node:fs'),
  statfs: (_path: string, done: (error: null, stats: object) => void) => done(null, { type: 0, bsize: 2 ** 20, frsize: 4_096, bavail: 10 }),
}));
const { diskSpace } = jest.requireActual<typeof DiskSpace>('./disk-space');

test('computes free space from the fragment size, not the preferred I/O size', async () => {
  expect(await new Promise((resolve) => diskSpace(tmpdir()).freeBytes(resolve))).toBe(40_960);
});
