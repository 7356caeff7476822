import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { run as runNow, Terminal } from '@grove/cli';
import { digestIdentity } from '@grove/typescript';
import type { GroveCluster, GroveClusterOptions } from '../../cluster/grove-cluster';
import { pause } from '../../cluster/until';
import { ReleasedFile, releasedProgram } from '../release';
import type { Step } from './commands';

export interface Command {
  readonly run: typeof runNow;
}

export interface StepResult {
  readonly code: number;
  readonly out: string;
}

/** The cluster that the steps need. It has a single replica; replica 2 is never started. */
export const COMMAND_CLUSTER: GroveClusterOptions = {
  name: 'commands',
  replicas: 2,
  initialMemberCount: 1,
  zooKeeper: true,
  // The reaper would remove empty containers only in a slow run, and so change the output.
  flags: { 'superuser-digest': digestIdentity('admin', 'secret').id, 'reap-interval-ms': 86_400_000 },
};

export function releasedCommand(): Command {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a program of its own, unpacked when it is needed
  return require(releasedProgram(ReleasedFile.command)) as Command;
}

/** Creates the temporary files for one run of all steps. */
function newFiles(): Readonly<Record<string, string>> {
  const directory = mkdtempSync(join(tmpdir(), 'grove-commands-'));
  const at = (name: string): string => join(directory, name);
  writeFileSync(at('file'), 'from a file');
  writeFileSync(at('list'), '[{"op": "create", "path": "/a/multi", "data": "text"}, {"op": "get", "path": "/a/multi"}]');
  mkdirSync(join(at('dir'), 'deeper'), { recursive: true });
  writeFileSync(join(at('dir'), 'deeper', 'name'), 'value');
  return {
    FOLDER: directory,
    FILE: at('file'),
    LIST: at('list'),
    DIR: at('dir'),
    OUT: at('out'),
    BACKUP: at('backup'),
    ARCHIVE: at('archive'),
    TLS: at('tls'),
  };
}

async function runStep({ run }: Command, { args, stdin = '', plain }: Step, endpoint: string): Promise<StepResult> {
  let out = '';
  const terminal: Terminal = {
    out: (text) => (out += typeof text === 'string' ? text : Buffer.from(text).toString()),
    note: () => undefined,
    progress: () => undefined,
    isInteractive: false,
    readStdin: () => Promise.resolve(Buffer.from(stdin)),
    interrupted: args.some((arg) => arg === '-e' || arg === '--ephemeral') ? Promise.resolve() : new Promise(() => undefined),
  };
  const code = await run([...(plain === true ? [] : ['--output', 'json']), ...args], { GROVE_ENDPOINTS: endpoint }, terminal);
  return { code, out };
}

/** Runs the steps in order against a new `COMMAND_CLUSTER`. */
export async function runSteps(cluster: GroveCluster, steps: readonly Step[], command: Command): Promise<readonly StepResult[]> {
  const results: StepResult[] = [];
  const files = newFiles();
  const [zooKeeper = ''] = cluster.zooKeeperEndpoints();
  const addresses = { ZOOKEEPER: zooKeeper, SERVING: cluster.endpoint(1), PEER: cluster.peerAddress(2), CLIENT: cluster.endpoint(2) };
  let synced = '';
  const filled = (arg: string): string =>
    files[arg] ?? Object.entries({ ...addresses, SYNCED: synced }).reduce((text, [name, address]) => text.replace(name, address), arg);
  for (const step of steps) {
    let ended = false;
    const running = runStep(command, { ...step, args: step.args.map(filled) }, cluster.endpoint(1)).finally(() => (ended = true));
    while (step.meanwhile !== undefined && !ended) {
      await runStep(command, { args: step.meanwhile }, cluster.endpoint(1));
      await pause(50);
    }
    const { code, out } = await running;
    if (step.args[0] === 'sync') synced = /\d+/.exec(out)?.[0] ?? '';
    results.push({ code, out: Object.entries(files).reduce((text, [name, path]) => text.replaceAll(path, name), out) });
  }
  rmSync(files['FOLDER'] ?? '', { recursive: true });
  return results;
}
