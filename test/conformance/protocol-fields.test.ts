import { globSync } from 'node:fs';
import { join } from 'node:path';
import * as wire from '@grove/wire';
import { Enum, Root, Type } from 'protobufjs';
import { stubOf } from '@grove/typescript/stubs';
import rules from '../../packages/wire/generator/rules.cjs';
import { routes } from '@grove/replica/internal/grpc/unary-method';

// protobufjs fills in every field that proto/ declares, so a new field is tested without being listed here.
const protoRoot = join(__dirname, '../../proto');
const root = new Root();
root.resolvePath = (_importer, file) => join(protoRoot, file);
root.loadSync(globSync('**/*.proto', { cwd: protoRoot })).resolveAll();

const typeOf = (name: string): Type => root.lookupType(name.startsWith('peer.') ? `.grove.peer.v1.${name.slice(5)}` : `.grove.v1.${name}`);
const namesIn = (path: string): string[] =>
  (root.lookup(path) as Type).nestedArray.filter((each) => each instanceof Type).map(({ name }) => name);
const messageNames = [...namesIn('.grove.v1'), ...namesIn('.grove.peer.v1').map((name) => `peer.${name}`)] as (keyof wire.Messages)[];
/** One variant for each member of the largest oneof. */
const variants = [...typeOf('Request').fieldsArray.keys()];

/** Gives each field a value of its own. `variant` selects the member of each oneof. A message contains itself `recursions` times. */
function sample(type: Type, variant: number, recursions = 0): Record<string, unknown> {
  const entries = type.fieldsArray.flatMap(({ name, id, partOf, repeated, map, resolvedType, type: scalar }) => {
    const isChosen = partOf === null || partOf.oneof[variant % partOf.oneof.length] === name;
    if (!isChosen || `${type.name}.${name}` in rules.derived || (resolvedType === type && recursions === 0)) return [];
    let value: unknown = { string: `text ${id}`, bytes: Buffer.from([id, 0, 255]), bool: true }[scalar] ?? 1_000 + id;
    if (resolvedType instanceof Enum) value = Object.values(resolvedType.values).at(-1);
    if (resolvedType instanceof Type) value = sample(resolvedType, variant);
    return [[name, map ? { key: value } : repeated ? [value, value] : value]];
  });
  return Object.fromEntries(entries) as Record<string, unknown>;
}

const encoded = (type: Type, message: object): Uint8Array => type.encode(message).finish();
const fieldsIn = (type: Type, bytes: Uint8Array): object => type.toObject(type.decode(bytes), { longs: String, bytes: String });

/** Expects that `pass` returns an encoding of the same fields, for every variant of the message. */
function expectToSurvive(name: string, pass: (bytes: Uint8Array) => Uint8Array, recursions = 0): void {
  const type = typeOf(name);
  for (const variant of variants) {
    const bytes = encoded(type, sample(type, variant, recursions));
    expect(fieldsIn(type, pass(bytes))).toEqual(fieldsIn(type, bytes));
  }
}

test.each(messageNames)('every field of %s survives decoding and encoding', (name) => {
  expectToSurvive(name, (bytes) => wire.encodeMessage(name, wire.decodeMessage(name, bytes) as never), 1);
});

describe.each(Object.keys(wire.methods) as wire.MethodName[])('between the client and the server, every field of', (method) => {
  const { requestSerialize, responseDeserialize } = stubOf(method).definition;
  const serve = (request: Uint8Array, handler: (request: never, reply: { send(response: unknown): void }) => void): Uint8Array => {
    let response: Uint8Array = new Uint8Array(0);
    const reply = { ok: (bytes: Uint8Array) => (response = bytes), malformed: jest.fn(), failed: jest.fn(), parts: jest.fn() };
    routes({ [method]: handler })[method]?.handle(Buffer.from(request), reply, { identities: [] });
    return response;
  };

  test(`${method}Request arrives`, () => {
    expectToSurvive(`${method}Request`, (bytes) => {
      const { call, ...fields } = wire.decodeMessage(`${method}Request`, bytes) as { call?: wire.CallOptions };
      let received: Uint8Array = new Uint8Array(0);
      serve(requestSerialize({ fields, call } as never), (request) => (received = wire.encodeMessage(`${method}Request`, request)));
      return received;
    });
  });

  test(`${method}Response arrives`, () => {
    expectToSurvive(`${method}Response`, (bytes) => {
      const sent = serve(new Uint8Array(0), (_request, reply) => reply.send(wire.decodeMessage(`${method}Response`, bytes)));
      return wire.encodeMessage(`${method}Response`, responseDeserialize(Buffer.from(sent)));
    });
  });
});

describe.each(wire.operationSpecs)('$type', ({ type, field, streamOnly }) => {
  const [request, response] = [`${wire.rpcNameOf(type)}Request`, `${wire.rpcNameOf(type)}Response`] as const;
  const kind = type as wire.UnaryKind;

  test('keeps every field in a Session stream', () => {
    expectToSurvive(request, (bytes) => {
      const frame = new wire.SessionRequestBuilder();
      frame.request(1, 0, 0, 0, wire.encodeOperation(wire.decodeMessage(request, bytes) as never));
      const received = wire.decodeMessage('SessionRequest', frame.take())?.requests[0]?.operation;
      return wire.encodeMessage(request, received as never);
    });
    expectToSurvive(response, (bytes) => {
      const answer = wire.encodeResponse({ result: wire.decodeMessage(response, bytes) });
      const { resultStart, resultEnd } = wire.readAnswer(answer) ?? {};
      return wire.encodeMessage(response, wire.decodeResult(type, answer, resultStart, resultEnd) as never);
    });
  });

  if (streamOnly) return;

  test('keeps every field in a unary call', () => {
    expectToSurvive(request, (bytes) => {
      const { call = null, ...sent } = wire.decodeMessage(request, bytes) as { call?: wire.CallOptions };
      const split = wire.splitUnary(kind, wire.encodeUnaryRequest(sent as never, call));
      return wire.encodeMessage(request, { ...wire.decodeOperation(split?.operation ?? bytes), call: split } as never);
    });
    expectToSurvive(response, (bytes) => {
      const { zxid, ...result } = wire.decodeMessage(response, bytes) as { zxid?: number };
      const sent = wire.toUnaryResponse(kind, wire.encodeResponse({ zxid, result }));
      const received = wire.decodeUnaryResponse(kind, sent?.response ?? bytes);
      return wire.encodeMessage(response, { ...received?.result, zxid: received?.zxid } as never);
    });
  });

  test('shows every field to the tree', () => {
    const viewOf = (fields: object): object => {
      const bytes = encoded(typeOf('Request'), { [type]: fields });
      const reader = new wire.OperationReader();
      expect([reader.decode(bytes, 0, bytes.length), reader.operation.field]).toEqual([wire.ErrorCode.OK, field]);
      return Object.assign(reader.operation, { messageStart: 0, messageEnd: 0 });
    };
    for (const [name, value] of Object.entries(sample(typeOf(request), 0)))
      expect([name, viewOf({ [name]: value })]).not.toEqual([name, viewOf({})]);
  });
});
