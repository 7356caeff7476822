import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';

const root = join(__dirname, '..', '..');
const hasShellcheck = spawnSync('shellcheck', ['--version']).status === 0;

(hasShellcheck ? test : test.skip)(
  'the shell scripts pass shellcheck (needs shellcheck)',
  () => {
    const files = execFileSync('git', ['grep', '-lE', '^(#!.*[/ ](ba)?sh$|# shellcheck shell=)', '--', ':!*.ts', ':!*.md'], {
      cwd: root,
      encoding: 'utf8',
    });
    const scripts = files.trim().split('\n');
    expect(scripts).toContain('deploy/kubernetes/recover.sh');
    const options = ['--external-sources', '--source-path=SCRIPTDIR'];
    const { status, stdout } = spawnSync('shellcheck', [...options, ...scripts], { cwd: root, encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  },
  60_000,
);
