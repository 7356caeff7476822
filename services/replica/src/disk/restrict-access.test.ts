import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { restrictAccess } from './restrict-access';

test("only Grove's own directories lose other users' permissions, and their group keeps its own", () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'grove-modes-'));
  const paths = ['log', 'history', 'diverged-1', 'version-2'].map((name) => join(dataDir, name));
  for (const path of paths) {
    mkdirSync(path);
    chmodSync(path, 0o775);
  }
  restrictAccess(dataDir);
  const modes = paths.map((path) => statSync(path).mode & 0o777);
  rmSync(dataDir, { recursive: true });
  expect(modes).toEqual([0o770, 0o770, 0o770, 0o775]);
});
