import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { promisify } from 'node:util';
import { ZooKeeperConnection } from '@grove/migration/zookeeper-client/connection';
import type { ZooKeeperRequest } from '@grove/zookeeper-wire';
import type { Client, Driver } from '../../clients/conformance/driver';
import type { LockKind } from '../../clients/conformance/protocol';
import { GROVE } from '../grove-command';
import { exitedChildrenCpuMs, processCpuMs } from '../process-tree';
import { LOGIN, OPERATOR_LOGIN, USER, type Stage } from './stage';

export const DATA = 'x'.repeat(100);
export const PERMITS = 3;

type Operation<Arguments extends unknown[] = [], Result = unknown> = (path: string, ...more: Arguments) => Promise<Result>;
export type Release = () => Promise<unknown>;

/** Everything that a case can do. An interface offers a subset. */
export interface Operations {
  get: Operation;
  create: Operation;
  remove: Operation;
  children: Operation;
  subtree: Operation;
  removeSubtree: Operation;
  /** Returns a function that counts the events so far. */
  watch: Operation<[], () => number>;
  /** A watch whose events are not needed, if the interface has a lighter one than `watch`. */
  idleWatch?: Operation;
  hold: Operation<[LockKind], Release>;
  register: Operation;
  enterBarrier: Operation<[members: number], Release>;
  putItem: Operation;
  takeItem: Operation<[], Release>;
  createEphemeral: Operation;
  ephemerals: Operation;
  sessions: Operation;
  changes: Operation;
  readAt: Operation<[zxid: number]>;
  diff: Operation<[zxid: number]>;
  counterAdd: Operation;
  library: Client;
  command: (...args: string[]) => Promise<unknown>;
}

/** A client of one interface. */
export type Connection = Partial<Operations> & { close(): unknown };

export interface Interface {
  readonly name: string;
  open(): Promise<Connection>;
  /** Returns the client's CPU time so far. Absent if the client is not a part of Grove. */
  readonly cpuMs?: () => number;
}

export function library({ network, caFile }: Stage, driver: Driver, name: string): Interface {
  const open = async (): Promise<Connection> => {
    const client = await driver.connect({ ...USER, endpoints: network.endpoints.slice(0, 1), tls: { caFile }, sessionTimeoutMs: 40_000 });
    const releaseOf = (handle: Pick<Client, 'ask'>) => () => handle.ask('release');
    return {
      library: client,
      get: (path) => client.call('getData', { path }),
      create: (path) => client.call('create', { path, data: DATA }),
      remove: (path) => client.call('delete', { path }),
      children: (path) => client.call('getChildren', { path }),
      subtree: (path) => client.call('getSubtree', { path }),
      removeSubtree: (path) => client.call('delete', { path, subtree: true }),
      watch: (path) => client.open('watch', { path }).then((watch) => () => watch.received('change').length),
      hold: (path, kind) => client.open('lock', { path, kind, permits: PERMITS, data: '' }).then(releaseOf),
      register: (path) => client.open('register', { path, data: DATA }),
      enterBarrier: (path, count) => client.open('doubleBarrier', { path, count }).then(releaseOf),
      putItem: (path) => client.call('queuePut', { path, data: DATA }),
      takeItem: (path) => client.open('queueTake', { path }).then(releaseOf),
      createEphemeral: (path) => client.call('create', { path, data: '', kind: 'ephemeral' }),
      ephemerals: (prefix) => client.call('getEphemerals', { prefix }),
      // The driver's `watch` is a stream with a connection of its own.
      ...(name === 'typescript' && { idleWatch: (path) => client.open('polledWatch', { path }) }),
      ...(['typescript', 'java'].includes(name) && { counterAdd: (path) => client.call('counterAdd', { path }) }),
      close: () => client.call('close', {}),
    };
  };
  return { name, open, cpuMs: () => processCpuMs(driver.pid) };
}

export function zooKeeper({ network, caFile }: Stage): Interface {
  const port = Number(network.endpoints[1]?.split(':')[1]);
  const tls = { context: createSecureContext({ ca: readFileSync(caFile) }), serverName: null };
  const open = async (): Promise<Connection & Pick<Operations, 'watch'>> => {
    const connection = await ZooKeeperConnection.open({ host: '127.0.0.1', port, tls, openTimeoutMs: 30_000, lastZxidSeen: 0 });
    const send = async (request: ZooKeeperRequest): Promise<void> => {
      const { error } = await connection.request(request);
      if (error !== 0) throw new Error(`${request.type} failed with ZooKeeper's error ${error}`);
    };
    const acl = [{ rights: 31, scheme: 'world', id: 'anyone' }];
    const events = new Map<string, number>();
    const others: Promise<Connection>[] = [];
    connection.onEvent = ({ path }) => void events.set(path, (events.get(path) ?? 0) + 1);
    await send({ type: 'auth', scheme: 'password', proof: Buffer.from(LOGIN) });
    return {
      get: (path) => send({ type: 'getData', path, watch: false }),
      create: (path) => send({ type: 'create', path, data: Buffer.from(DATA), acl, flags: 0 }),
      remove: (path) => send({ type: 'delete', path, version: -1 }),
      children: (path) => send({ type: 'getChildren', path, watch: false }),
      createEphemeral: (path) => send({ type: 'create', path, data: null, acl, flags: 1 }),
      ephemerals: (path) => send({ type: 'getEphemerals', path }),
      watch: async (path) => {
        // A session has at most one watch per path.
        if (events.has(path)) {
          const other = open();
          others.push(other);
          return (await other).watch(path);
        }
        events.set(path, 0);
        await send({ type: 'addWatch', path, mode: 0 });
        return () => events.get(path) ?? 0;
      },
      close: () => Promise.all([connection.close(), ...others.map(async (other) => (await other).close())]),
    };
  };
  return { name: 'zookeeper', open };
}

export function cli({ network, caFile }: Stage): Interface {
  const env = { ...process.env, GROVE_ENDPOINTS: network.endpoints[0], GROVE_TLS_CA: caFile, GROVE_AUTH: `password:${LOGIN}` };
  const command = (...args: string[]): Promise<unknown> =>
    promisify(execFile)(process.execPath, [GROVE, ...args], { env, maxBuffer: Infinity });
  const connection: Connection = {
    command,
    get: (path) => command('get', path),
    create: (path) => command('create', path, DATA),
    remove: (path) => command('rm', path),
    children: (path) => command('ls', '-l', path),
    subtree: (path) => command('tree', '--data', path),
    removeSubtree: (path) => command('rm', '-r', path),
    ephemerals: (path) => command('ephemerals', path),
    sessions: () => command('sessions', '--auth', `password:${OPERATOR_LOGIN}`),
    changes: (path) => command('log', path),
    readAt: (path, zxid) => command('ls', '-R', path, '--at', String(zxid)),
    diff: (path, zxid) => command('diff', path, '--from', String(zxid)),
    close: () => undefined,
  };
  return { name: 'cli', open: () => Promise.resolve(connection), cpuMs: exitedChildrenCpuMs };
}
