import assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RunningTarget } from '../bench/targets/target';
import { zookeeper } from '../bench/targets/zookeeper';
import { GroveCluster } from '../cluster/grove-cluster';
import { groveProcess } from '../cluster/grove-command';
import { freePorts } from '../cluster/ports';
import { newDataDirectory } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { pause } from '../cluster/until';
import { sendFourLetterWord } from '../cluster/zookeeper-server';
import type { Command, Reply } from './applications/application';
import { Applications, SESSION_TIMEOUT_MAX_MS, SESSION_TIMEOUT_MS, SOLR_ROOT, type ClassPaths } from './applications/applications';
import { MigrateProcess } from './migrate-process';
import { countFilled, fillTree, leadershipZnodes } from './switch-tree';

export const PAUSE_MAX_MS = 5_000;
/** The return includes the start of three JVMs and their election. The applications' sessions must outlast it. */
const RETURN_PAUSE_MAX_MS = SESSION_TIMEOUT_MS;
/** How long the command follows ZooKeeper's log before the switch. */
const FOLLOW_MS = 3_000;
/** Covers the granularity of session expiry. */
const EXPIRY_MARGIN_MS = 5_000;

/** Ephemeral znodes that must exist, so that the comparison cannot pass on an empty list. */
const LEADERS = [
  '/kafka/controller',
  '/kafka/brokers/ids/1',
  '/kafka/brokers/ids/2',
  `${SOLR_ROOT}/overseer_elect/leader`,
  `${SOLR_ROOT}/collections/documents/leaders/shard1/leader`,
];

type Environment = Readonly<Record<string, string>>;
type Log = (line: string) => void;

/** An entry in the output of `grove --json migrate check`. */
interface Setting {
  readonly flag: string;
  readonly value: string | null;
  readonly placeholder?: boolean;
}

/** The running parts of the scenario. */
interface Stage {
  readonly ensemble: RunningTarget;
  /** The path of each ZooKeeper server's zoo.cfg. */
  readonly servers: readonly string[];
  readonly applications: Applications;
  readonly cluster: GroveCluster;
  readonly log: Log;
}

/**
 * Switches Kafka, SolrCloud and Curator from a three-server ZooKeeper ensemble to Grove on the same addresses and back, under load. Returns
 * the longest time between two of Curator's acknowledged writes, in milliseconds, from the start of the import until the return begins.
 *
 * @throws Error if a session expires, a leader changes, a write is lost, or the applications do not work afterwards.
 */
export async function switchUnderLoad(classPaths: ClassPaths, znodes: number, log: Log): Promise<number> {
  const directory = newDataDirectory('switch');
  const cleanups: (() => Promise<void>)[] = [];
  let pauseMs: number;
  try {
    const ensemble = await zookeeper.start({ directory: join(directory, 'zookeeper') });
    cleanups.push(() => ensemble.stop());
    const { endpoints } = ensemble;
    const [endpoint = ''] = endpoints;
    log(`creating ${znodes} znodes in ${(await sendFourLetterWord(endpoint, 'srvr')).split(/[-,]/)[0]}`);
    await fillTree(endpoint, [SOLR_ROOT], znodes);

    log('starting Kafka, SolrCloud and Curator');
    const applications = await Applications.launch(classPaths, endpoints, directory);
    cleanups.push(() => applications.stop());
    await sendToAll(applications, 'start');

    const servers = endpoints.map((_, n) => join(directory, 'zookeeper', String(n + 1), 'zoo.cfg'));
    const settings = await checkedSettings(servers);
    log(`starting Grove with ${JSON.stringify(settings)}`);
    const cluster = await startGrove(settings, endpoints, join(directory, 'grove'));
    cleanups.push(() => cluster.close());
    pauseMs = await switchAndCheck({ ensemble, servers, applications, cluster, log });
    assert.equal(await countFilled(endpoint), znodes);
  } catch (error) {
    log(`data and logs are kept in ${directory}`);
    throw error;
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }
  rmSync(directory, { recursive: true, force: true });
  return pauseMs;
}

/** Returns the settings that `grove migrate check` prints, as environment variables. */
async function checkedSettings(servers: readonly string[]): Promise<Environment> {
  // The check needs no cluster.
  const [unusedPort] = await freePorts(1);
  const { code, out, err } = await groveProcess([`127.0.0.1:${unusedPort}`], '--json', 'migrate', 'check', ...servers);
  assert.equal(code, 0, `grove migrate check failed:\n${out}${err}`);
  // The only placeholder is the superuser.
  const settings = (JSON.parse(out) as { readonly settings: readonly Setting[] }).settings.filter((each) => each.placeholder !== true);
  const variableOf = (flag: string): string => `GROVE_${flag.slice('--'.length).toUpperCase().replaceAll('-', '_')}`;
  return Object.fromEntries(settings.map(({ flag, value }) => [variableOf(flag), value ?? 'true']));
}

function startGrove(settings: Environment, zooKeeperEndpoints: readonly string[], directory: string): Promise<GroveCluster> {
  mkdirSync(directory);
  return GroveCluster.start({
    name: 'switch',
    directory,
    flags: superuser.flags,
    env: settings,
    // The servers share a host, so each has a different port.
    envOf: (_, id) => ({ GROVE_ZOOKEEPER_PORT: zooKeeperEndpoints[id - 1]?.split(':')[1] ?? '' }),
  });
}

async function switchAndCheck(stage: Stage): Promise<number> {
  const { ensemble, servers, applications, cluster, log } = stage;
  const [endpoint = ''] = ensemble.endpoints;
  const identities = await sendToAll(applications, 'identity');
  const leaders = await leadershipZnodes(endpoint);
  for (const path of LEADERS) assert.ok(path in leaders, `${path} is not an ephemeral znode`);
  await sendToAll(applications, 'mark');

  const progress = (): Promise<number[]> => Promise.all(applications.all.map((each) => each.acknowledged()));
  const checkUnchanged = async (sinceMs: number): Promise<Reply> => {
    const atSwitch = await progress();
    log('waiting for longer than any session timeout');
    await pause(sinceMs + SESSION_TIMEOUT_MAX_MS + EXPIRY_MARGIN_MS - Date.now());
    assert.deepEqual(await sendToAll(applications, 'identity'), identities);
    for (const each of ensemble.endpoints) assert.deepEqual(await leadershipZnodes(each), leaders);
    log(`ok: the session IDs, the leaders and ${Object.keys(leaders).length} ephemeral and epoch znodes are unchanged`);
    for (const [n, total] of (await progress()).entries())
      assert.ok(total > (atSwitch[n] ?? 0) && atSwitch[n] !== 0, `${applications.all[n]?.name} did not write on both sides of the switch`);
    const [curator = {}] = await sendToAll(applications, 'mark');
    log(`Curator's writes paused for ${curator['longestGapMs']} ms`);
    return curator;
  };

  const { longestGapMs } = await checkUnchanged(await migrate(stage));
  const verified = await groveProcess(cluster.endpoints(), ...superuser.args, 'migrate', 'verify', ...servers);
  assert.equal(verified.code, 0, `grove migrate verify failed:\n${verified.out}${verified.err}`);
  log(`ok: grove migrate verify: ${verified.out.trim()}`);
  await cluster.waitSameDigest();
  const { returnedMs, ended } = await goBack(stage);
  const [afterReturn] = await Promise.all([checkUnchanged(returnedMs), ended]);
  assert.ok(Number(afterReturn['longestGapMs']) <= RETURN_PAUSE_MAX_MS, `the return paused writes for ${afterReturn['longestGapMs']} ms`);

  const audits = await sendToAll(applications, 'audit');
  for (const [n, { name }] of applications.all.entries())
    log(`ok: ${name} lost none of ${audits[n]?.['acknowledged']} acknowledged writes`);
  const [curator = {}] = audits;
  log(`a latch with Curator's default error policy reported ${curator['defaultLeader']}, and its rival ${curator['defaultRival']}`);
  await sendToAll(applications, 'exercise');
  log('ok: the watches fired, the rivals took over after a release, and a new topic and a new collection work');
  return Number(longestGapMs);
}

/** Returns when ZooKeeper serves again. `ended` resolves when the command has seen all imported sessions come back. */
async function goBack({ ensemble, servers, cluster, log }: Stage): Promise<{ readonly returnedMs: number; readonly ended: Promise<void> }> {
  const command = new MigrateProcess(cluster.endpoints(), ['back', ...servers], log);
  await command.event('ready');
  log('returning');
  command.requestSwitch();
  await command.event('awaiting-start');
  for (const server of servers.keys()) ensemble.restart(server);
  await command.event('returned');
  const ended = (async (): Promise<void> => {
    assert.equal((await command.event('verified-port'))['differences'], 0);
    const { sessions, returned } = await command.event('sessions');
    assert.equal(returned, sessions);
    await command.succeeded();
  })();
  return { returnedMs: Date.now(), ended };
}

/** Imports and switches as the migration guide describes. Returns the wall-clock time at which Grove took over. */
async function migrate({ ensemble, servers, cluster, log }: Stage): Promise<number> {
  const command = new MigrateProcess(
    cluster.endpoints(),
    ['run', ...servers, '--verify', '--fence', '--stop-command', `kill ${ensemble.pids.join(' ')}`],
    log,
  );
  try {
    await command.event('ready');
    await pause(FOLLOW_MS);
    log('switching');
    command.requestSwitch();
    await command.event('finished');
    const switchedMs = Date.now();
    await command.succeeded();
    assert.deepEqual(ensemble.pids, []);
    return switchedMs;
  } finally {
    await command.kill();
  }
}

function sendToAll(applications: Applications, command: Command): Promise<Reply[]> {
  return Promise.all(applications.all.map((each) => each.send(command)));
}
