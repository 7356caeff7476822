import { freePorts } from './ports';

test('never allocates a port twice, even to concurrent callers', async () => {
  const ports = (await Promise.all(Array.from({ length: 30 }, () => freePorts(12)))).flat();
  expect(new Set(ports).size).toBe(ports.length);
});

test('rejects a request for more ports than one block contains', async () => {
  await expect(freePorts(64)).rejects.toThrow('the maximum is 63');
});
