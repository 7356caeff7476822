import { Client, credentials } from '@grpc/grpc-js';
import { BytesWriter } from './bytes-writer';
import type { Connect, LoadConnection } from './connection';
import { UNARY_METHODS, type UnaryMethods } from './unary-methods';

/**
 * This file generates load with unary calls. A LoadConnection must deliver responses in order, so each concurrent call uses its own
 * LoadConnection, called a lane. All lanes to an endpoint share one TCP connection.
 */
const identity = (bytes: Buffer): Buffer => bytes;

/** Deadline for each call. It is needed because a paused server never responds. */
const CALL_MS = 60_000;
const ALREADY_EXISTS = 6;

export const connectEtcd = connectUnary(UNARY_METHODS.etcd);
export const connectGroveUnary = connectUnary(UNARY_METHODS['grove-unary']);

/** Returns a function that opens a lane: a LoadConnection that makes one unary call at a time. */
function connectUnary(methods: UnaryMethods): Connect {
  return (endpoint, znodes, events, entry) => {
    const client = clientOf(endpoint, entry?.ca);
    const keys = znodes.paths.map((path) => Buffer.from(path));
    const keyOf = (znode: number): Buffer => {
      const key = keys[znode];
      if (key === undefined) throw new RangeError('no such znode');
      return key;
    };
    const calls: { readonly method: string; readonly request: Buffer }[] = [];
    const under = new Set<{ cancel(): void }>();
    const connection: LoadConnection = {
      create: (path, data) => calls.push({ method: methods.create, request: fields(Buffer.from(path), data, methods.afterCreate) }),
      read: (znode) => calls.push({ method: methods.read, request: fields(keyOf(znode), null, methods.afterRead) }),
      write: (znode) => calls.push({ method: methods.write, request: fields(keyOf(znode), znodes.data, []) }),
      list: (path) => calls.push({ method: methods.list, request: methods.listRequest(path) }),
      flush: () => {
        for (const { method, request } of calls.splice(0)) {
          const options = { deadline: Date.now() + CALL_MS };
          const call = client.makeUnaryRequest<Buffer, Buffer>(method, identity, identity, request, options, (error) => {
            under.delete(call);
            events.onResponses(1, error === null || (error.code as number) === ALREADY_EXISTS ? 0 : 1);
          });
          under.add(call);
        }
      },
      close: () => Promise.resolve(),
      drop: () => {
        for (const call of under) call.cancel();
      },
    };
    return Promise.resolve(connection);
  };
}

const clients = new Map<string, Client>();

function clientOf(endpoint: string, ca: string | undefined): Client {
  const client = clients.getOrInsertComputed(
    endpoint,
    () =>
      new Client(endpoint, ca === undefined ? credentials.createInsecure() : credentials.createSsl(Buffer.from(ca)), {
        'grpc.max_receive_message_length': -1,
      }),
  );
  return client;
}

/** Encodes a request. Both protocols use field 1 for the key or path and field 2 for the data. `after` holds any remaining fields. */
function fields(key: Buffer, data: Buffer | null, after: readonly number[]): Buffer {
  const out = new BytesWriter();
  out.byte(0x0a);
  out.varint(key.length);
  out.bytes(key);
  if (data !== null) {
    out.byte(0x12);
    out.varint(data.length);
    out.bytes(data);
  }
  for (const byte of after) out.byte(byte);
  return out.take();
}
