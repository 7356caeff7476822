import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as commandNow from '@grove/cli';
import type { Terminal } from '@grove/cli';
import { digestIdentity } from '@grove/client';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { pause } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { RELEASES, ReleasedFile, releasedProgram } from '../release';
import { stepsOf, type Step } from './commands';

type Command = typeof commandNow;

interface Ran {
  readonly code: number;
  readonly out: string;
}

/** Fields whose values differ between runs, so only their presence and type are compared. */
const VOLATILE =
  /zxid$|^[cm]time|session|digest|term|cursor|index$|leader|pid$|epoch|incarnation|^znodes$|^connections$|^watches$|^timeMs$/i;
/**
 * More fields that are compared by type only: times, fencing tokens, sizes of backup files, the feature level of a new cluster, the CLI's
 * version, and message texts.
 */
const UNPINNED = /^(since|time|saved|seconds|ageSeconds|recoverySeconds|token|fileBytes|featureLevel|client|message)$/;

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
  };
}

async function runStep({ run }: Command, { args, stdin = '', plain }: Step, endpoint: string): Promise<Ran> {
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

/**
 * Runs all steps in order against a new single-replica cluster; replica 2 is never started. If `upgrade` is given, the replica is upgraded
 * from `program` to `upgrade` before the first step.
 */
async function runAll(steps: readonly Step[], command: Command, program: string, upgrade?: string): Promise<readonly Ran[]> {
  const ran: Ran[] = [];
  // The reaper would remove empty containers only in a slow run, and so change the output.
  const flags = { 'superuser-digest': digestIdentity('admin', 'secret').id, 'reap-interval-ms': 86_400_000 };
  await withCluster(
    { name: 'commands', replicas: 2, initialMemberCount: 1, program, flags, zooKeeper: true },
    async (cluster: GroveCluster) => {
      if (upgrade !== undefined) {
        await cluster.stopReplica(1);
        cluster.startReplica(1, upgrade);
        await cluster.waitReady([1]);
      }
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
        ran.push({ code, out: Object.entries(files).reduce((text, [name, path]) => text.replaceAll(path, name), out) });
      }
      rmSync(files['FOLDER'] ?? '', { recursive: true });
    },
  );
  return ran;
}

/** Returns the output as a script would parse it: one JSON value, JSON lines, or else the raw text. */
function parseOutput({ args, meanwhile }: Step, { out }: Ran): unknown {
  // Some values differ between runs. For example, zxids depend on how many times the step's concurrent command (`meanwhile`) ran.
  const isNondeterministic = (key: string, value: unknown): boolean =>
    VOLATILE.test(key) ||
    UNPINNED.test(key) ||
    (key === 'version' && typeof value === 'string') ||
    (key === 'bytes' && (args.includes('save') || args.includes('verify'))) ||
    (typeof value === 'number' && (meanwhile !== undefined || args.includes('member')));
  const steady = (key: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item) => steady(key, item));
    if (typeof value === 'object' && value !== null) {
      return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, steady(name, item)]));
    }
    if (isNondeterministic(key, value)) return typeof value;
    if (typeof value !== 'string') return value;
    return value
      .replace(/127\.0\.0\.1:\d{5}/g, 'HOST')
      .replace(/\d{8}T\d{6}Z-\d+/, 'TIME-ZXID')
      .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/, 'UUID');
  };
  const parse = (text: string): unknown => steady('', JSON.parse(text));
  try {
    return parse(out);
  } catch {
    try {
      return out.trim().split('\n').map(parse);
    } catch {
      return out;
    }
  }
}

/** Returns what a script observes of each step, by the step's number and command line. */
function observed(steps: readonly Step[], ran: readonly Ran[]): object {
  return Object.fromEntries(
    steps.map((step, n) => {
      const result = ran[n];
      if (result === undefined) throw new Error('a step is missing');
      return [`${n}: ${step.args.join(' ')}`, { code: result.code, out: parseOutput(step, result) }];
    }),
  );
}

/** Each release's steps extend those of the release before it, so one run of the current CLI serves all releases. */
const allSteps = Object.values(stepsOf).reduce((longest, steps) => (steps.length > longest.length ? steps : longest));
let withCurrentCommand: Promise<readonly Ran[]> | undefined;

test.each(RELEASES)(
  'scripts written for the CLI of release $commit keep working, with both the released and the current CLI',
  async ({ commit }) => {
    const steps = stepsOf[commit];
    expect(allSteps.slice(0, steps.length)).toEqual(steps);
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- a program of its own, unpacked when it is needed
    const released = require(releasedProgram(commit, ReleasedFile.command)) as Command;
    const releasedResult = await runAll(steps, released, releasedProgram(commit, ReleasedFile.replica));
    expect(steps.map(({ args }, n) => [args.join(' '), releasedResult[n]?.code])).toEqual(
      steps.map(({ args, expected = 0 }) => [args.join(' '), expected]),
    );
    // A released CLI cannot read backups of a later feature level. Steps that inspect a backup therefore run against a cluster that was
    // upgraded without raising its feature level.
    const withReleasedCommand = steps.some(({ args }) => args.includes('inspect'))
      ? await runAll(steps, released, releasedProgram(commit, ReleasedFile.replica), REPLICA_PROGRAM)
      : await runAll(steps, released, REPLICA_PROGRAM);
    withCurrentCommand ??= runAll(allSteps, commandNow, REPLICA_PROGRAM);
    // Use a partial match, because additional output fields are not a breaking change.
    for (const now of [withReleasedCommand, await withCurrentCommand])
      expect(observed(steps, now)).toMatchObject(observed(steps, releasedResult));
  },
  240_000,
);
