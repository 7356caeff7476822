import { create, createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema, type FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { ByteReader, ByteWriter, GrpcStatus } from '@grove/wire';
import { clientDescriptors } from '../proto-files';
import { clientServices } from './client-protocol';
import type { Call, CallHandler, Method } from './grpc-call';
import { ReflectionService } from './reflection';

const v1 = 'grpc.reflection.v1.ServerReflection';
/** Fields of ServerReflectionRequest and ServerReflectionResponse. */
const Question = { fileByFilename: 3, fileContainingSymbol: 4, fileContainingExtension: 5, extensionNumbers: 6, listServices: 7 } as const;
const Answer = { request: 2, files: 4, extensionNumbers: 5, services: 6, error: 7 } as const;

function question(field: number, text: string): Buffer {
  const writer = new ByteWriter();
  writer.stringField(field, text, true);
  return Buffer.from(writer.take());
}
const list = question(Question.listServices, '');

/** Returns the values of the length-delimited field at the end of a path of field numbers. */
function valuesAt(message: Uint8Array, field: number, ...rest: readonly number[]): Buffer[] {
  const values: Buffer[] = [];
  for (const reader = new ByteReader(message); reader.next();) {
    if (reader.key === ((field << 3) | 2)) values.push(Buffer.from(reader.bytes()));
    else reader.skip();
  }
  const [next, ...more] = rest;
  return next === undefined ? values : values.flatMap((value) => valuesAt(value, next, ...more));
}

/** A stream whose client reads a response only when `read` is called. */
class Stream {
  readonly handler: CallHandler;
  status: number | null = null;
  readonly unread: { readonly message: Uint8Array; readonly written: (() => void) | undefined }[] = [];

  constructor(service = v1) {
    const call: Call = {
      caller: { identities: ['ip:127.0.0.1'] },
      write: (message, written) => void this.unread.push({ message, written }),
      end: () => (this.status = GrpcStatus.OK),
      fail: ({ code }) => (this.status = code),
      abort: () => (this.status = GrpcStatus.ABORTED),
      drainConnection: () => undefined,
    };
    this.handler = (methods.get(`/${service}/ServerReflectionInfo`) as Method)(call);
  }

  read(): Uint8Array {
    const response = this.unread.shift();
    if (response === undefined) throw new Error(`no response; the status is ${this.status}`);
    response.written?.();
    return response.message;
  }

  ask(request: Buffer): Uint8Array {
    this.handler.onMessage(request);
    return this.read();
  }
}

const methods = new Map<string, Method>();
let reflection: ReflectionService;

beforeEach(() => {
  reflection = new ReflectionService({ add: (path, method) => void methods.set(path, method) });
});

const filesFor = (field: number, name: string): FileDescriptorProto[] =>
  valuesAt(new Stream().ask(question(field, name)), Answer.files, 1).map((file) => fromBinary(FileDescriptorProtoSchema, file));

test.each([v1, 'grpc.reflection.v1alpha.ServerReflection'])('%s lists the services', (service) => {
  const names = valuesAt(new Stream(service).ask(list), Answer.services, 1, 1).map(String);
  expect(names.sort()).toEqual([...clientServices, 'grpc.health.v1.Health'].sort());
});

test("each of Grove's files is served exactly as the compiler wrote it", () => {
  const { file: compiled } = fromBinary(FileDescriptorSetSchema, clientDescriptors());
  expect(compiled.map(({ name }) => filesFor(Question.fileByFilename, name)[0])).toEqual(compiled);
});

test.each([
  ['grove.v1.CoordinationService', 'grove/v1/coordination.proto'],
  ['grove.v1.RecipeService.Hold', 'grove/v1/recipe.proto'],
  ['grove.v1.SetDataRequest.version', 'grove/v1/coordination.proto'],
  ['grove.v1.ExamineResponse.FiguresEntry', 'grove/v1/diagnostics.proto'],
  ['grpc.health.v1.HealthCheckResponse.ServingStatus', 'grpc/health/v1/health.proto'],
  ['google.rpc.ErrorInfo', 'google/rpc/error_details.proto'],
  ['google.rpc.Status', 'google/rpc/status.proto'],
])('%s is found in %s, which comes with all its imports', (symbol, name) => {
  const files = filesFor(Question.fileContainingSymbol, symbol);
  // The registry throws if an import or a type is missing. It needs each file after its imports.
  const file = files.toSorted((a, b) => a.dependency.length - b.dependency.length);
  expect([...createFileRegistry(create(FileDescriptorSetSchema, { file })).files]).toHaveLength(files.length);
  expect(files[0]?.name).toBe(name);
});

test.each([
  [Question.fileContainingSymbol, 'grove.v1.CoordinationService.Missing', GrpcStatus.NOT_FOUND],
  [Question.fileByFilename, 'missing.proto', GrpcStatus.NOT_FOUND],
  [Question.fileContainingExtension, '', GrpcStatus.NOT_FOUND],
  [Question.extensionNumbers, 'grove.v1.Missing', GrpcStatus.NOT_FOUND],
  [15, '', GrpcStatus.UNIMPLEMENTED],
])('field %i with "%s" gets the error %i, and the stream continues', (field, name, code) => {
  const stream = new Stream();
  const [error] = valuesAt(stream.ask(question(field, name)), Answer.error);
  expect(error?.subarray(0, 2)).toEqual(Buffer.of(1 << 3, code));
  const numbers = stream.ask(question(Question.extensionNumbers, 'grove.v1.Stat'));
  expect(valuesAt(numbers, Answer.extensionNumbers, 1).map(String)).toEqual(['grove.v1.Stat']);
});

test('pipelined requests are answered one at a time and in order, before the stream ends', () => {
  const stream = new Stream();
  const requests = ['a.A', 'b.B', 'c.C'].map((symbol) => question(Question.fileContainingSymbol, symbol));
  for (const request of requests) stream.handler.onMessage(request);
  stream.handler.onEnd();
  expect([stream.unread.length, stream.status]).toEqual([1, null]);
  expect(requests.flatMap(() => valuesAt(stream.read(), Answer.request))).toEqual(requests);
  expect(stream.status).toBe(GrpcStatus.OK);
});

test.each([
  ['a malformed request', [Buffer.of(58)], GrpcStatus.INVALID_ARGUMENT],
  ['an oversized request', [question(Question.fileContainingSymbol, 'x'.repeat(64 * 1024))], GrpcStatus.RESOURCE_EXHAUSTED],
  ['a client that does not read', Array.from({ length: 3_000 }, () => list), GrpcStatus.RESOURCE_EXHAUSTED],
])('%s fails only its own stream', (_name, requests, code) => {
  const [stream, other] = [new Stream(), new Stream()];
  for (const request of requests) stream.handler.onMessage(request);
  expect(stream.status).toBe(code);
  expect(valuesAt(other.ask(list), Answer.services)).toHaveLength(1);
});

test('streams are limited, and a closed one frees its slot', () => {
  const streams = Array.from({ length: 64 }, () => new Stream());
  expect(new Stream().status).toBe(GrpcStatus.RESOURCE_EXHAUSTED);
  streams[0]?.handler.onClose();
  expect(new Stream().status).toBeNull();
});

test('shutdown ends open and new streams', () => {
  const stream = new Stream();
  reflection.close();
  expect([stream.status, new Stream().status]).toEqual([GrpcStatus.UNAVAILABLE, GrpcStatus.UNAVAILABLE]);
});
