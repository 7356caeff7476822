import { GrpcServer } from '@grove/replica/internal/grpc/grpc-server';
import { singleRequest, type Call, type Method } from '@grove/replica/internal/grpc/grpc-call';
import { ByteReader, ByteWriter } from '@grove/wire';

const SERVICE = '/grpc.testing.TestService/';
/** Maximum message size. It is larger than any message in the test cases. */
const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

/** The parameters of a requested response. */
interface ResponseSpec {
  readonly bytes: number;
  readonly afterMs: number;
}

/** The relevant fields of a SimpleRequest, StreamingInputCallRequest or StreamingOutputCallRequest. */
interface TestRequest {
  /** Size of the request's payload. */
  readonly payloadBytes: number;
  /** The status to end the call with, or null to continue. */
  readonly status: { readonly code: number; readonly details: string } | null;
  readonly responseSpecs: readonly ResponseSpec[];
}

/** Field numbers from messages.proto in gRPC's interoperability tests. */
const Field = { size: 2, parameters: 2, payload: 3, status: 7 } as const;

/** Serves gRPC's interoperability test service on Grove's gRPC stack. Only the sizes and statuses in requests are interpreted. */
export async function startInteropServer(): Promise<{ readonly port: number; stop(): Promise<void> }> {
  const server = new GrpcServer(
    {
      receiveWindowBytes: 256 * 1024,
      preallocatedBytesMax: 2_048,
      messageBytesMax: MESSAGE_BYTES_MAX,
      callsMax: 100,
      keepaliveMs: 60_000,
      keepaliveTimeoutMs: 60_000,
    },
    null,
    'none',
    100,
  );
  server.add(
    `${SERVICE}EmptyCall`,
    single((call) => respond(call, Buffer.alloc(0))),
  );
  server.add(`${SERVICE}UnaryCall`, single(respondSimple));
  server.add(`${SERVICE}CacheableUnaryCall`, single(respondSimple));
  server.add(`${SERVICE}StreamingInputCall`, sumOfPayloads);
  server.add(
    `${SERVICE}StreamingOutputCall`,
    single((call, request) => new ResponseQueue(call).take(request).end()),
  );
  server.add(`${SERVICE}FullDuplexCall`, respondToEachMessage);
  server.add(`${SERVICE}HalfDuplexCall`, respondToEachMessage);
  const port = await server.listen('127.0.0.1', 0);
  return { port, stop: () => server.close(0) };
}

function single(serve: (call: Call, request: TestRequest) => void): Method {
  return singleRequest((request, call) => {
    serve(call, read(request));
    return null;
  });
}

function respond(call: Call, response: Uint8Array): void {
  call.write(response);
  call.end();
}

function respondSimple(call: Call, { status, responseSpecs }: TestRequest): void {
  if (status === null) respond(call, payload(responseSpecs[0]?.bytes ?? 0));
  else call.fail(status);
}

const sumOfPayloads: Method = (call) => {
  let bytes = 0;
  return {
    // In a StreamingInputCallRequest, the payload is field 1.
    onMessage: (message) => (bytes += read(message, 1).payloadBytes),
    onEnd: () => {
      const writer = new ByteWriter();
      writer.integerField(1, bytes);
      respond(call, writer.take());
    },
    onClose: () => undefined,
  };
};

const respondToEachMessage: Method = (call) => {
  const responses = new ResponseQueue(call);
  return {
    onMessage: (message) => responses.take(read(message)),
    onEnd: () => responses.end(),
    onClose: () => responses.stop(),
  };
};

/** Sends the responses of one stream in order. */
class ResponseQueue {
  private readonly waiting: ResponseSpec[] = [];
  private timer: NodeJS.Timeout | null = null;
  private isEnded = false;

  constructor(private readonly call: Call) {}

  take({ status, responseSpecs }: TestRequest): this {
    if (status !== null) this.call.fail(status);
    this.waiting.push(...responseSpecs);
    this.goOn();
    return this;
  }

  end(): void {
    this.isEnded = true;
    this.goOn();
  }

  stop(): void {
    this.waiting.length = 0;
    if (this.timer !== null) clearTimeout(this.timer);
  }

  private goOn(): void {
    if (this.timer !== null) return;
    const next = this.waiting.shift();
    if (next !== undefined) {
      this.timer = setTimeout(() => {
        this.timer = null;
        this.call.write(payload(next.bytes));
        this.goOn();
      }, next.afterMs);
    } else if (this.isEnded) {
      this.call.end();
    }
  }
}

/** Encodes a response whose field 1 is a payload of the given size. */
function payload(bytes: number): Uint8Array {
  const writer = new ByteWriter();
  const start = writer.beginMessage(1);
  writer.bytesField(2, new Uint8Array(bytes));
  writer.endMessage(start);
  return writer.take();
}

/**
 * Decodes a test request. Field 2 is the response size in a SimpleRequest, but a list of response parameters in a
 * StreamingOutputCallRequest.
 */
function read(message: Uint8Array, payloadField: number = Field.payload): TestRequest {
  const reader = new ByteReader(message);
  const responseSpecs: ResponseSpec[] = [];
  let status: TestRequest['status'] = null;
  let payloadBytes = 0;
  while (reader.next()) {
    if (reader.key === Field.size * 8) responseSpecs.push({ bytes: reader.integer(), afterMs: 0 });
    else if (reader.key === Field.parameters * 8 + 2) responseSpecs.push(readResponseSpec(reader.bytes()));
    else if (reader.key === Field.status * 8 + 2) status = readStatus(reader.bytes());
    else if (reader.key === payloadField * 8 + 2) payloadBytes = bodyBytes(reader.bytes());
    else reader.skip();
  }
  return { payloadBytes, status, responseSpecs };
}

function readResponseSpec(message: Uint8Array): ResponseSpec {
  const reader = new ByteReader(message);
  let [bytes, afterMs] = [0, 0];
  while (reader.next()) {
    if (reader.key === 1 * 8) bytes = reader.integer();
    else if (reader.key === 2 * 8) afterMs = reader.integer() / 1_000;
    else reader.skip();
  }
  return { bytes, afterMs };
}

function readStatus(message: Uint8Array): { code: number; details: string } {
  const reader = new ByteReader(message);
  let [code, details] = [0, ''];
  while (reader.next()) {
    if (reader.key === 1 * 8) code = reader.integer();
    else if (reader.key === 2 * 8 + 2) details = reader.string();
    else reader.skip();
  }
  return { code, details };
}

function bodyBytes(message: Uint8Array): number {
  const reader = new ByteReader(message);
  while (reader.next()) {
    if (reader.key === 2 * 8 + 2) return reader.bytes().length;
    reader.skip();
  }
  return 0;
}
