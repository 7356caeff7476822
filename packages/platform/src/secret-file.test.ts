import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { secretFileMistake } from './secret-file';

test.each([
  [0o755, 0o644, {}, true],
  [0o755, 0o660, {}, false],
  [0o750, 0o644, {}, false],
  [0o755, 0o644, { KUBERNETES_SERVICE_HOST: 'api' }, false],
])('a directory with mode %d, a file with mode %d and the variables %j', (outer, inner, environment, isMistake) => {
  // Every user can enter /tmp, unlike some values of TMPDIR.
  const directory = mkdtempSync('/tmp/grove-modes-');
  const file = join(directory, 'key');
  writeFileSync(file, '');
  chmodSync(file, inner);
  chmodSync(directory, outer);
  const replaced = jest.replaceProperty(process, 'env', environment);
  const mistake = secretFileMistake(file);
  replaced.restore();
  rmSync(directory, { recursive: true });
  expect(mistake !== null).toBe(isMistake);
});
