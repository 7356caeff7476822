import { StateImporter } from '@grove/typescript/state-importer';
import type { ImportChange } from '@grove/wire';
import type { Context } from '../context';
import { ImportRun } from './import-run';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['small changes by a number that starts low', 400, 2, [64, 128, 192, 16]],
  ['many small changes by a fixed number', 38_000, 2, [2_048, 2_048, 2_048, 112]],
  ['large changes by their size', 5, 80_000, [2, 2, 1]],
])('limits a batch of %s', async (_name, count, pathLength, sizes) => {
  const send = jest.spyOn(StateImporter.prototype, 'send').mockResolvedValue(1);
  const run = new ImportRun({ endpoints: ['127.0.0.1:1'] } as unknown as Context, new AbortController().signal);
  await run.commit(Array.from({ length: count }, (): ImportChange => ({ deletedPath: '/'.padEnd(pathLength, 'a') })));
  expect(send.mock.calls.map(([{ changes }]) => changes.length).slice(-4)).toEqual(sizes);
});
