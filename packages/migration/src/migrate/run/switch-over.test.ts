import type { PortState, SourceServer } from '../source/source-server';
import { neverAborted } from '../znodes.testkit';
import { RunReport } from './run-report';
import { StopEvidence } from './stop-evidence';
import { awaitStop, finishImport, watchForRestart, type SwitchDeps } from './switch-over';

const OPEN: PortState = { state: 'open' };
const SILENT: PortState = { state: 'unknown', reason: 'no response' };

/** An ensemble of three, of which servers 1 and 2 are named. Nothing is dialled: a port refuses unless `ports` says otherwise. */
interface World {
  ports?: Record<string, PortState>;
  writerOn?: number;
  servingOn?: number;
  disconnected?: number;
  unproven?: boolean;
  checksPorts?: boolean;
  changed?: string[];
  incomplete?: string;
  finish?: () => Promise<number>;
}

function depsOf(world: World): SwitchDeps & { readonly evidence: StopEvidence; readonly calls: string[] } {
  const ids = [1, 2];
  const servers = ids.map((id): SourceServer => {
    const reached = <T>(value: T): Promise<T> =>
      world.disconnected === id ? Promise.reject(new Error('ssh failed')) : Promise.resolve(value);
    return {
      files: { label: `zk${id}`, locate: (name) => name, list: () => reached([]), read: () => reached(null) },
      config: { file: 'zoo.cfg', properties: [['clientPort', '2181']] },
      logWriters: () => reached(world.writerOn === id ? [{ pid: 7, properties: [] }] : []),
      probe: ({ host, port }) => reached(world.ports?.[`${host}:${port}`] ?? { state: 'refused' }),
      servedZxid: () => reached(null),
      servesZooKeeper: () => reached(world.servingOn === id),
      fences: () => reached([]),
      whyUnwritable: () => reached(null),
      apply: () => reached(undefined),
      close: () => undefined,
    };
  });
  const members = [1, 2, 3].map((id) => ({ id, voter: true, address: `zk${id}:2888:3888` }));
  const ensemble = {
    membership: { members, groups: new Map(), weights: new Map() },
    servers: ids.map((id) => ({ id })),
    whyUnproven: () => (world.unproven === true ? 'too few servers' : null),
  };
  const calls: string[] = [];
  const called = <T>(name: string, value: T): Promise<T> => {
    calls.push(name);
    return Promise.resolve(value);
  };
  return {
    calls,
    evidence: new StopEvidence({ servers, sharedConfig: null }, ensemble, world.checksPorts ?? true),
    state: { lastZxid: 8, finalRead: () => called('read', []), changedSinceFinalRead: () => called('recheck', world.changed ?? []) },
    follower: { followUntil: (event) => event, send: () => called('send', undefined) },
    run: { finish: world.finish ?? (() => called('finish', 9)) },
    whyIncomplete: () => world.incomplete ?? null,
    report: new RunReport(() => undefined),
    signal: neverAborted,
  };
}

test.each<[string, World, string]>([
  ['every port refuses', {}, 'stopped'],
  ['a client port is open', { ports: { 'zk2:2181': OPEN } }, 'running'],
  ['an election port is open', { ports: { 'zk1:3888': OPEN } }, 'running'],
  ['a process writes a log', { writerOn: 2 }, 'running'],
  ['a process writes a log, without the port check', { writerOn: 2, checksPorts: false }, 'running'],
  ['a port does not respond', { ports: { 'zk1:3888': SILENT } }, 'unknown'],
  ['the connection to a host is lost', { disconnected: 2 }, 'unknown'],
  ['the connection to a host is lost, without the port check', { disconnected: 2, checksPorts: false }, 'unknown'],
  ['a server that was not named runs', { ports: { 'zk3:3888': OPEN } }, 'running'],
  ['a minority that was not named does not respond', { ports: { 'zk3:3888': SILENT } }, 'stopped'],
  ['a possible quorum that was not named does not respond', { ports: { 'zk3:3888': SILENT }, unproven: true }, 'unknown'],
])('the evidence if %s', async (_, world, state) => expect(await depsOf(world).evidence.observe()).toMatchObject({ state }));

test.each<[string, World, string | undefined, string]>([
  ['the stop command fails', {}, 'exit 3', '--stop-command exited with code 3'],
  ['the stop command hangs', {}, 'exec sleep 60', '--stop-command has not exited'],
  ['a host stays unreachable', { disconnected: 1 }, undefined, 'within --stop-timeout: ssh failed'],
])('the wait for the stop fails if %s', async (_, world, command, message) => {
  await expect(awaitStop(depsOf(world), command, command === 'exit 3' ? 10_000 : 100)).rejects.toThrow(message);
});

test('the wait for the stop ends when the last port closes', async () => {
  const world: World = { ports: { 'zk1:2181': OPEN } };
  const waiting = awaitStop(depsOf(world), undefined, 10_000).then(() => world.ports);
  setTimeout(() => (world.ports = {}), 60);
  expect(await waiting).toEqual({});
});

test('the finish follows the final read and a second look at the servers', async () => {
  const deps = depsOf({});
  expect(await finishImport(deps)).toBe(9);
  expect([...deps.calls, deps.report.stage]).toEqual(['read', 'send', 'recheck', 'finish', 'finished']);
});

test.each<[string, World]>([
  ['a voter has become unreadable', { incomplete: 'ZooKeeper is incomplete' }],
  ['a log has changed', { changed: ['zk1'] }],
  ['a server has restarted', { ports: { 'zk1:3888': OPEN } }],
  ['a host has become unreachable', { disconnected: 1 }],
])('no finish is sent if %s during the final read', async (_, world) => {
  const deps = depsOf(world);
  await expect(finishImport(deps)).rejects.toThrow('ZooKeeper is');
  expect(deps.calls).not.toContain('finish');
});

test('a finish without a response forbids starting ZooKeeper', async () => {
  const deps = depsOf({ finish: () => Promise.reject(new Error('timeout')) });
  await expect(finishImport(deps)).rejects.toThrow('timeout');
  expect(deps.report.advice).toContain('DO NOT start ZooKeeper');
});

test.each<[World, string | null]>([
  [{ ports: { 'zk1:2181': OPEN } }, null],
  [{ ports: { 'zk1:3888': OPEN } }, 'zk1:3888 accepts connections'],
  [{ servingOn: 2 }, 'ZooKeeper serves clients at zk2:2181'],
  [{ changed: ['zk2'] }, 'the files of zk2 have changed'],
])('after the switch, %j is the sign of a restart %s', async (world, sign) => expect(await watchForRestart(depsOf(world), 5)).toBe(sign));
