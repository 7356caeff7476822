import { platformWarning, unsupportedPlatformReason } from './platform-limits';

test('warns on macOS but not on Linux', () => {
  expect(platformWarning('darwin')).toMatch(/^macOS is supported for development only: .*power loss/);
  expect(platformWarning('linux')).toBeNull();
});

test('rejects Windows and suggests alternatives', () => {
  expect(unsupportedPlatformReason('win32')).toMatch(/^the server cannot run on Windows, which cannot sync directories.*WSL 2/);
  expect([unsupportedPlatformReason('linux'), unsupportedPlatformReason('darwin')]).toEqual([null, null]);
});
