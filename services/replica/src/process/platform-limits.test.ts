import { platformLimit, platformObstacle } from './platform-limits';

test('warns on macOS but not on Linux', () => {
  expect(platformLimit('darwin')).toMatch(/^macOS is for trying out: .*loss of power/);
  expect(platformLimit('linux')).toBeNull();
});

test('rejects Windows and suggests alternatives', () => {
  expect(platformObstacle('win32')).toMatch(/^Windows cannot sync a folder.*WSL 2/);
  expect([platformObstacle('linux'), platformObstacle('darwin')]).toEqual([null, null]);
});
