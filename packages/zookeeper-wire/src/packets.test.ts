import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readConnectRequest, readConnectResponse, writeConnectRequest, writeConnectResponse } from './connect';
import { JuteReader } from './jute-reader';
import { JuteWriter } from './jute-writer';
import { OpCode, Xid } from './op-code';
import { readEvent, readReplyHeader, readResult, writeEvent, writeReply } from './reply';
import { readRequest, writeRequest } from './request';
import { RequestView, readOperation, readRequestHeader } from './request-view';

interface Capture {
  readonly client: string;
  readonly packets: readonly { readonly from: 'client' | 'server'; readonly hex: string }[];
}

/** Traffic recorded between a ZooKeeper server and the kazoo and Java clients; see `capture/capture.mjs`. */
const recorded = ['3.8.0', '3.9.5'].map(
  (version) =>
    JSON.parse(readFileSync(join(__dirname, '..', 'capture', `packets-${version}.json`), 'utf8')) as {
      readonly server: string;
      readonly captures: readonly Capture[];
    },
);

function written(write: (writer: JuteWriter) => void): string {
  const writer = new JuteWriter();
  write(writer);
  // Strip the length prefix.
  return Buffer.from(writer.take().subarray(4)).toString('hex');
}

/** A recorded packet, annotated with the type of the request that it contains or responds to. */
interface Typed {
  readonly from: 'client' | 'server';
  readonly bytes: Uint8Array;
  readonly type: number | 'connect' | 'event';
}

function typed({ packets }: Capture): Typed[] {
  const typeOf = new Map<number, number>();
  const seen = { client: 0, server: 0 };
  return packets.map(({ from, hex }) => {
    const bytes = Uint8Array.from(Buffer.from(hex, 'hex'));
    seen[from] += 1;
    if (seen[from] === 1) return { from, bytes, type: 'connect' };
    const view = new DataView(bytes.buffer);
    const xid = view.getInt32(0);
    if (from === 'server') return { from, bytes, type: xid === Xid.notification ? 'event' : (typeOf.get(xid) ?? Number.NaN) };
    typeOf.set(xid, view.getInt32(4));
    return { from, bytes, type: view.getInt32(4) };
  });
}

describe.each(recorded)('packets of $server', ({ captures }) => {
  const all = captures.flatMap(typed);

  test('the recordings cover every operation that a client can send', () => {
    const requestTypes = new Set(all.filter(({ from }) => from === 'client').map(({ type }) => type));
    const missing = Object.entries(OpCode).filter(([, number]) => !requestTypes.has(number));
    // These request types are expected to be missing from the recorded traffic. No client API sends a standalone `check`, the recording did
    // not use SASL, and clients never send `createSession`, `deleteContainer` or `error`.
    expect(missing.map(([name]) => name).sort()).toEqual(['check', 'createSession', 'deleteContainer', 'error', 'sasl']);
  });

  test('requests round-trip byte for byte', () => {
    for (const { from, bytes, type } of all) {
      if (from !== 'client' || type === 'connect') continue;
      const request = readRequest(new JuteReader(bytes));
      if (request === null) throw new Error(`a request of type ${type} could not be read`);
      expect(written((writer) => writeRequest(writer, request.xid, request.request))).toBe(Buffer.from(bytes).toString('hex'));
    }
  });

  test('RequestView agrees with readRequest', () => {
    const view = new RequestView();
    for (const { from, bytes, type } of all) {
      if (from !== 'client' || type === 'connect') continue;
      const reader = new JuteReader(bytes);
      readRequestHeader(reader, view);
      expect([readOperation(reader, view.type, view), reader.failed]).toEqual([true, false]);
      const request = readRequest(new JuteReader(bytes));
      expect(request?.xid).toBe(view.xid);
      const text = (range: { start: number; end: number }): string => Buffer.from(bytes.subarray(range.start, range.end)).toString();
      if (request !== null && 'path' in request.request) expect(text(view.path)).toBe(request.request.path);
      if (request !== null && 'version' in request.request) expect(view.version).toBe(request.request.version);
      if (request !== null && 'watch' in request.request) expect(view.watch).toBe(request.request.watch);
      if (request !== null && 'acl' in request.request) expect(view.aclCount).toBe(request.request.acl.length);
      if (request !== null && 'data' in request.request && !Array.isArray(request.request.data)) {
        expect(view.data.isNull ? null : text(view.data)).toBe(
          request.request.data === null ? null : Buffer.from(request.request.data as Uint8Array).toString(),
        );
      }
    }
  });

  test('replies round-trip byte for byte', () => {
    for (const { from, bytes, type } of all) {
      if (from !== 'server' || typeof type !== 'number') continue;
      const reader = new JuteReader(bytes);
      const header = readReplyHeader(reader);
      const result = header.error === 0 ? readResult(reader, type) : null;
      if (header.error === 0 && result === null) throw new Error(`an answer of type ${type} could not be read`);
      expect(written((writer) => writeReply(writer, header, result))).toBe(Buffer.from(bytes).toString('hex'));
    }
  });

  test('events round-trip byte for byte', () => {
    const events = all.filter(({ type }) => type === 'event');
    expect(events.length).toBeGreaterThan(5);
    for (const { bytes } of events) {
      const reader = new JuteReader(bytes);
      const { zxid } = readReplyHeader(reader);
      const { type, path } = readEvent(reader);
      expect(written((writer) => writeEvent(writer, type, path, zxid))).toBe(Buffer.from(bytes).toString('hex'));
    }
  });

  test('connect requests and responses round-trip byte for byte', () => {
    for (const { from, bytes, type } of all) {
      if (type !== 'connect') continue;
      const reader = new JuteReader(bytes);
      const again = written((writer) => {
        if (from === 'client') {
          const request = readConnectRequest(reader);
          if (request !== null) writeConnectRequest(writer, request);
        } else {
          const response = readConnectResponse(reader);
          if (response !== null) writeConnectResponse(writer, response);
        }
      });
      expect(again).toBe(Buffer.from(bytes).toString('hex'));
    }
  });

  test('a failed multi has no error in its header and one error code per operation', () => {
    const failed = all.flatMap(({ from, bytes, type }) => {
      if (from !== 'server' || type !== OpCode.multi) return [];
      const reader = new JuteReader(bytes);
      const { error } = readReplyHeader(reader);
      const result = readResult(reader, OpCode.multi);
      const parts = result?.type === 'multi' ? result.results : [];
      return parts.some((part) => 'error' in part)
        ? [{ error, codes: parts.map((part) => ('error' in part ? part.error : part.type)) }]
        : [];
    });
    expect(failed).toEqual([
      { error: 0, codes: [0, -101, -2] },
      { error: 0, codes: [-103, -2] },
    ]);
  });

  test('replies do not reveal that a znode is a container or has a TTL', () => {
    const owners = all.flatMap(({ from, bytes, type }) => {
      if (from !== 'server' || (type !== OpCode.createContainer && type !== OpCode.createTtl)) return [];
      const reader = new JuteReader(bytes);
      readReplyHeader(reader);
      const result = readResult(reader, type);
      return result !== null && 'stat' in result ? [result.stat.ephemeralOwner] : [];
    });
    expect(owners).toEqual([0, 0, 0]);
  });

  test('packets truncated at any offset are rejected without throwing', () => {
    const view = new RequestView();
    for (const { from, bytes, type } of all) {
      if (from !== 'client' || type === 'connect' || type === OpCode.multi || type === OpCode.multiRead) continue;
      for (let length = 0; length < Math.min(bytes.length, 200); length += 1) {
        const cut = bytes.subarray(0, length);
        expect(readRequest(new JuteReader(cut))).toBeNull();
        const reader = new JuteReader(cut);
        readRequestHeader(reader, view);
        readOperation(reader, view.type, view);
      }
    }
  });
});

test('events include the zxid of the change in ZooKeeper 3.9 and later (as in Grove), but not in earlier versions', () => {
  const zxids = recorded.map(({ captures }) =>
    captures.flatMap(typed).flatMap(({ bytes, type }) => (type === 'event' ? [readReplyHeader(new JuteReader(bytes)).zxid] : [])),
  );
  expect(zxids.map((each) => [...new Set(each.map((zxid) => zxid > 0))])).toEqual([[false], [true]]);
});
