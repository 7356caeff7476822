/** Shell commands whose exit code and standard error must stay as in 0.3.0. Each script also runs with that release's CLI. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { withCluster } from '../../cluster/with-cluster';
import { ReleasedFile, releasedProgram } from '../release';
import { COMMAND_CLUSTER } from './run-commands';

/** The archive of a release has only the CLI's `run` function, so this script supplies the process's streams. */
const LAUNCHER = `
  const [program, ...args] = process.argv.slice(1);
  const terminal = {
    out: (text) => process.stdout.write(text),
    note: (line) => console.error(line),
    progress: () => {},
    isInteractive: false,
    readStdin: () => require('node:stream/consumers').buffer(process.stdin),
    interrupted: new Promise(() => {}),
  };
  require(program).run(args, process.env, terminal).then(process.exit);`;

const OWN_VARIABLES = 'VERSION HOME DIR URL IMAGE BIN PATH PID LOG ROOT HOST PORT TIMEOUT TOKEN REPLICAS BACKUP_DIR SERVICE_HOST';

/** Each script succeeds, and its standard error is empty unless a pattern for the current CLI is given. */
const SCRIPTS: readonly (readonly [script: string, warning?: RegExp])[] = [
  ['grove $SUPERUSER backup save "$WORK/empty.backup" && grove backup verify "$WORK/empty.backup"'],
  [`export ${OWN_VARIABLES.replaceAll(/\w+/g, 'GROVE_$&=1')}; grove put /own x`],
  ['grove lock /locks/a -- sh -c \'grove exists "$GROVE_LOCK_ZNODE"\''],
  ['grove lock /locks/b true --wait 5'],
  ['grove create /short --ttl 500ms'],
  ['grove create /file x --file /dev/null'],
  ['grove put /at @/dev/null'],
  ['echo \'[{"op": "create", "path": "/e", "ephemeral": true}]\' | grove multi -'],
  ['grove create /quota && grove quota set /quota --count 5 --count-soft 10'],
  ['grove create /handed && grove acl set /handed ip:192.0.2.1:cdrwa'],
  ['err=$(grove $SUPERUSER member promote 1 2>&1 >/dev/null) && test "$(echo $err)" = "version 0 feature level 5"'],
  ['grove create /digest --acl world:anyone:cdrwa,digest:bob:placeholder:r', /^warning: no login can match[^\n]*\n$/],
  ['echo \'[{"op": "create", "path": "/m", "acl": "digest:bob:x:r"}]\' | grove multi -', /^warning: no login can match[^\n]*\n$/],
];

test.each(['626f32d8', 'current'])(
  'scripts succeed without new messages with the %s CLI',
  async (version) => {
    const isCurrent = version === 'current';
    const program = isCurrent ? join(repositoryRoot, 'services/cli/bin/grove.cjs') : releasedProgram(version, ReleasedFile.command);
    const directory = newDataDirectory('behaviour-shell');
    const launcher = isCurrent ? '' : `-e '${LAUNCHER.replaceAll("'", '"')}' --`;
    writeFileSync(join(directory, 'grove'), `#!/bin/sh\nexec '${process.execPath}' ${launcher} '${program}' "$@"\n`, { mode: 0o755 });
    // The replica is the released one, because a released CLI cannot verify a backup of a later feature level.
    const options = { ...COMMAND_CLUSTER, name: 'behaviour-shell', program: releasedProgram('626f32d8', ReleasedFile.replica) };
    await withCluster(options, async (cluster) => {
      const env = {
        PATH: `${directory}:${process.env['PATH']}`,
        WORK: directory,
        SUPERUSER: '--auth digest:admin:secret',
        GROVE_ENDPOINTS: cluster.endpoint(1),
      };
      const results = [];
      for (const [script] of SCRIPTS) {
        const child = spawn('/bin/sh', ['-c', script], { env, stdio: ['ignore', 'ignore', 'pipe'] });
        const [err] = await Promise.all([text(child.stderr), once(child, 'exit')]);
        results.push({ script, code: child.exitCode, err });
      }
      expect(results).toEqual(
        SCRIPTS.map(([script, warning]) => ({
          script,
          code: 0,
          err: isCurrent && warning ? (expect.stringMatching(warning) as string) : '',
        })),
      );
    }).finally(() => rmSync(directory, { recursive: true }));
  },
  120_000,
);
