import { createHash } from 'node:crypto';
import { ZooKeeperConnection } from '@grove/migration/zookeeper-client/connection';
import { GroveError, connect, errorName, openAcl } from '@grove/typescript';
import type { ZooKeeperRequest } from '@grove/zookeeper-wire';
import { CallError, UnaryClient } from '../cluster/unary-client';

/** Adapters that run the same operations over each client protocol. */

export type OperationName =
  | 'exists'
  | 'getData'
  | 'getChildren'
  | 'getAcl'
  | 'count'
  | 'check'
  | 'setData'
  | 'create'
  | 'sequential'
  | 'multiCreate'
  | 'delete'
  | 'setAcl';

/** Operations that the matrix runs only as unary calls. The ZooKeeper protocol has no equivalent. */
export type UnaryOperationName = 'put' | 'putIf' | 'getSubtree';

export interface TestCredential {
  readonly scheme: 'password' | 'bearer' | 'digest' | 'sasl';
  readonly credential: string;
}

export interface ProtocolClient {
  /** Returns `OK` or the error name. */
  do(operation: OperationName, path: string): Promise<string>;
  /** Like `do`. Absent if the protocol has no unary calls. */
  readonly doUnary?: (operation: UnaryOperationName, path: string) => Promise<string>;
  /** Returns the children, and the child count from the parent's Stat. */
  list(path: string): Promise<readonly [readonly string[], number]>;
  close(): unknown;
}

export const protocolClients = { unary, stream, zookeeper, json };

const refusing = (name: string): ProtocolClient => ({
  do: () => Promise.resolve(name),
  list: () => Promise.reject(new Error(name)),
  close: () => undefined,
});

function nameOf(error: unknown): string {
  if (error instanceof GroveError) return errorName(error.code);
  if (error instanceof CallError) return error.reason;
  throw error;
}

function toCall(operation: OperationName | UnaryOperationName, path: string): readonly [string, object] {
  const calls = {
    exists: ['Exists', { path }],
    getData: ['GetData', { path }],
    getChildren: ['GetChildren', { path }],
    getAcl: ['GetAcl', { path }],
    count: ['GetAllChildrenNumber', { path }],
    check: ['Multi', { parts: [{ check: { path } }] }],
    setData: ['SetData', { path }],
    create: ['Create', { path }],
    sequential: ['Create', { path, sequential: true }],
    multiCreate: ['Multi', { parts: [{ create: { path } }] }],
    delete: ['Delete', { path }],
    setAcl: ['SetAcl', { path, acl: openAcl }],
    put: ['Put', { path }],
    putIf: ['Put', { path, expected_mzxid: 1 }],
    getSubtree: ['GetSubtree', { path }],
  } as const;
  return calls[operation];
}

export function authorizationHeader(credential?: TestCredential): string | undefined {
  if (credential === undefined || credential.scheme === 'digest') return undefined;
  return credential.scheme === 'bearer' ? `Bearer ${credential.credential}` : `Basic ${btoa(credential.credential)}`;
}

function unaryAdapter(
  send: (method: string, request: object) => Promise<unknown>,
  close: () => void,
  credential?: TestCredential,
): ProtocolClient {
  const call = { credentials: credential?.scheme === 'digest' ? [{ scheme: 'digest', credential: btoa(credential.credential) }] : [] };
  const run = (operation: OperationName | UnaryOperationName, path: string): Promise<string> => {
    const [method, request] = toCall(operation, path);
    return send(method, { ...request, call }).then(() => 'OK', nameOf);
  };
  return {
    do: run,
    doUnary: run,
    list: async (path) => {
      const { children = [], stat } = (await send('GetChildren', { path, call })) as { children?: string[]; stat: Record<string, number> };
      return [children, stat['num_children'] ?? stat['numChildren'] ?? 0];
    },
    close,
  };
}

function unary(endpoint: string, credential?: TestCredential): Promise<ProtocolClient> {
  const client = new UnaryClient(endpoint, authorizationHeader(credential));
  return Promise.resolve(
    unaryAdapter(
      (method, request) => client.call(method, request),
      () => client.close(),
      credential,
    ),
  );
}

/**
 * Makes one JSON call. `method` must include the service name, unless the service is CoordinationService.
 * @throws CallError
 */
export async function post(endpoint: string, method: string, request: object, credential?: TestCredential): Promise<unknown> {
  const authorization = authorizationHeader(credential);
  const response = await fetch(`http://${endpoint}/grove.v1.${method.includes('/') ? '' : 'CoordinationService/'}${method}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(authorization !== undefined && { authorization }) },
    body: JSON.stringify(request),
  });
  const responseBody = (await response.json()) as { readonly message: string };
  if (!response.ok) throw new CallError(response.status, responseBody.message.split(':')[0] ?? '', '', {}, responseBody.message);
  return responseBody;
}

function json(endpoint: string, credential?: TestCredential): Promise<ProtocolClient> {
  return Promise.resolve(
    unaryAdapter(
      (method, request) => post(endpoint, method, request, credential),
      () => undefined,
      credential,
    ),
  );
}

async function stream(endpoint: string, credential?: TestCredential): Promise<ProtocolClient> {
  const client = await connect({ endpoints: [endpoint], auth: credential === undefined ? [] : [credential] }).catch(nameOf);
  if (typeof client === 'string') return refusing(client);
  const calls: Record<OperationName, (path: string) => Promise<unknown>> = {
    exists: (path) => client.exists(path),
    getData: (path) => client.getData(path),
    getChildren: (path) => client.getChildren(path),
    getAcl: (path) => client.getAcl(path),
    count: (path) => client.getAllChildrenNumber(path),
    check: (path) => client.multi([{ type: 'check', path, version: null }]),
    setData: (path) => client.setData(path, ''),
    create: (path) => client.create(path, ''),
    sequential: (path) => client.create(path, '', { sequential: true }),
    multiCreate: (path) => client.multi([{ type: 'create', path, data: '', kind: 'persistent', sequential: false }]),
    delete: (path) => client.delete(path),
    setAcl: (path) => client.setAcl(path, openAcl),
  };
  return {
    do: (operation, path) => calls[operation](path).then((result) => (result === null ? 'NONODE' : 'OK'), nameOf),
    list: (path) => client.getChildren(path).then(({ children, stat }) => [children, stat.numChildren]),
    close: () => client.close(),
  };
}

async function zookeeper(endpoint: string, credential?: TestCredential): Promise<ProtocolClient> {
  const [host = '', port] = endpoint.split(':');
  const connection = await ZooKeeperConnection.open({ host, port: Number(port), openTimeoutMs: 10_000, lastZxidSeen: 0 });
  const refusal = credential === undefined ? 0 : await logIn(connection, credential);
  if (refusal !== 0) return refusing(errorName(refusal));
  const acl = [{ rights: 31, scheme: 'world', id: 'anyone' }];
  const requestsOf = (path: string): Record<OperationName, ZooKeeperRequest> => ({
    exists: { type: 'exists', path, watch: false },
    getData: { type: 'getData', path, watch: false },
    getChildren: { type: 'getChildren2', path, watch: false },
    getAcl: { type: 'getAcl', path },
    count: { type: 'getAllChildrenNumber', path },
    check: { type: 'multi', parts: [{ type: 'check', path, version: -1 }] },
    setData: { type: 'setData', path, data: null, version: -1 },
    create: { type: 'create', path, data: null, acl, flags: 0 },
    sequential: { type: 'create', path, data: null, acl, flags: 2 },
    multiCreate: { type: 'multi', parts: [{ type: 'create', path, data: null, acl, flags: 0 }] },
    delete: { type: 'delete', path, version: -1 },
    setAcl: { type: 'setAcl', path, acl, version: -1 },
  });
  return {
    do: async (operation, path) => {
      const { error, result } = await connection.request(requestsOf(path)[operation]);
      const [part] = result?.type === 'multi' ? result.results : [];
      return errorName(part !== undefined && 'error' in part ? part.error : error);
    },
    list: async (path) => {
      const { error, result } = await connection.request(requestsOf(path).getChildren);
      if (result?.type !== 'getChildren2') throw new Error(errorName(error));
      return [result.children, result.stat.numChildren];
    },
    close: () => connection.close(),
  };
}

async function logIn(connection: ZooKeeperConnection, { scheme, credential }: TestCredential): Promise<number> {
  if (scheme !== 'sasl') return (await connection.request({ type: 'auth', scheme, proof: Buffer.from(credential) })).error;
  const [user, password] = credential.split(':');
  const { result } = await connection.request({ type: 'sasl', token: new Uint8Array(0) });
  const nonce = /nonce="(.*?)"/.exec(Buffer.from((result?.type === 'sasl' && result.token) || []).toString())?.[1];
  const md5 = (text: string, as: 'hex' | 'binary' = 'hex'): string => createHash('md5').update(text, 'latin1').digest(as);
  const key = md5(`${md5(`${user}:zk-sasl-md5:${password}`, 'binary')}:${nonce}:c`);
  const response = md5(`${key}:${nonce}:00000001:c:auth:${md5('AUTHENTICATE:zookeeper/zk-sasl-md5')}`);
  const token = Buffer.from(`username="${user}",nonce="${nonce}",cnonce="c",nc=00000001,qop=auth,response=${response}`);
  return (await connection.request({ type: 'sasl', token })).error;
}
