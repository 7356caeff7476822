import { spawnSync } from 'node:child_process';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';

test.each([
  ['24.24.0', 2],
  ['26.13.0', 2],
  ['26.14.0', 0],
  ['27.0.0', 0],
])('on Node.js %s, the replica exits with %i', (version, code) => {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const { status, stderr } = spawnSync(process.execPath, ['--import', pretend, REPLICA_PROGRAM, '--version'], { encoding: 'utf8' });
  expect([status, stderr.includes('install 26.14 or later')]).toEqual([code, code !== 0]);
});
