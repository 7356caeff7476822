import { once } from 'node:events';
import { Socket } from 'node:net';
import { OpenFiles, logConnectionCap } from './open-files';

test.each([
  [1_024, true, 0],
  [256, true, 1],
  [20_000, false, 1],
  [65_536, false, 0],
])('with a limit of %i, a replica (only on loopback: %s) logs %i warnings', (limit, isLocal, warnings) => {
  const log = jest.fn();
  logConnectionCap({ connectionsMax: 50_000, workers: 0 }, isLocal, { log }, new OpenFiles(limit));
  expect(log).toHaveBeenCalledTimes(warnings);
});

test('client connections leave file descriptors for peers and storage', async () => {
  const files = new OpenFiles(256);
  const log = jest.fn();
  files.logger = { log };
  const admitted = Array.from({ length: 256 }, () => new Socket()).filter((socket) => files.admit('client', socket));
  expect(admitted).toHaveLength(88);
  expect(log.mock.calls).toEqual([
    ['warn', expect.stringContaining('open-file limit'), { openFileLimit: 256, allowed: 88, suppressed: 0 }],
  ]);
  expect(files.admit('peer', new Socket())).toBe(true);
  await Promise.all(admitted.map((socket) => once(socket.destroy(), 'close')));
  expect(files.admit('client', new Socket())).toBe(true);
});
