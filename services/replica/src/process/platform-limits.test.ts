import { platformLimit, platformObstacle } from './platform-limits';

test('warns on macOS but not on Linux', () => {
  expect(platformLimit('darwin')).toMatch(/^macOS is supported for development only: .*power loss/);
  expect(platformLimit('linux')).toBeNull();
});

test('rejects Windows and suggests alternatives', () => {
  expect(platformObstacle('win32')).toMatch(/^the server cannot run on Windows, which cannot sync directories.*WSL 2/);
  expect([platformObstacle('linux'), platformObstacle('darwin')]).toEqual([null, null]);
});
