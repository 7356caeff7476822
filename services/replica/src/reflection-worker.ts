import type { MethodDefinition, Server, ServiceDefinition } from '@grpc/grpc-js';
import { EventEmitter } from 'node:events';
import { parentPort } from 'node:worker_threads';
import { errorDetailFiles } from './grpc/error-details';
import { loadClientProtocol } from './proto-files';
import { lowerThreadPriority } from './thread-priority';

/** A request sent to the reflection worker. */
export interface ReflectionWorkerRequest {
  readonly id: number;
  /** Fully qualified name of the reflection service (v1 or v1alpha). */
  readonly service: string;
  /** An encoded ServerReflectionRequest. */
  readonly request: Uint8Array<ArrayBuffer>;
}

export interface ReflectionWorkerResponse {
  readonly id: number;
  /** An encoded ServerReflectionResponse, or null if the request is malformed. */
  readonly response: Uint8Array<ArrayBuffer> | null;
}

type Message = object;

/** Nice value of this thread. The priority is low because reflection is not latency-sensitive. */
const NICE = 10;

/** One version of the reflection service, as registered by the library. */
interface Version {
  readonly method: MethodDefinition<Message, Message>;
  readonly handle: (call: OneCall) => void;
}

/**
 * Entry point of the worker thread that `reflection-thread.ts` starts. The reflection library blocks for hundreds of milliseconds while it
 * parses the .proto files. On the main thread, that would delay the leader's heartbeats.
 */
async function runWorker(): Promise<void> {
  if (parentPort === null) throw new Error('this file must run in a worker thread');
  const port = parentPort;
  const versions = await load();
  // On a busy machine, loading at a low priority would delay the first response by seconds.
  lowerThreadPriority(NICE);
  // Requests that arrived while the library was loading are not lost: the message port queues them until this listener is added.
  port.on('message', ({ id, service, request }: ReflectionWorkerRequest) => {
    const response = handleRequest(versions.get(service), request);
    const reply: ReflectionWorkerResponse = { id, response };
    port.postMessage(reply, response === null ? [] : [response.buffer]);
  });
}

async function load(): Promise<ReadonlyMap<string, Version>> {
  const { loadSync } = await import('@grpc/proto-loader');
  const { ReflectionService } = await import('@grpc/reflection');
  const health = await import('grpc-health-check');
  const versions = new Map<string, Version>();
  const collector: Pick<Server, 'addService'> = {
    addService: (definition: ServiceDefinition, implementation) => {
      for (const [name, method] of Object.entries<MethodDefinition<Message, Message>>(definition)) {
        const handle = implementation[name] as unknown as Version['handle'];
        // Key the entry by service name, taken from the method path `/package.Service/Method`.
        versions.set(method.path.split('/')[1] ?? '', { method, handle });
      }
    },
  };
  // The library reads only `fileDescriptorProtos`, so a placeholder definition is enough.
  const errorDetails = {
    format: 'Protocol Buffer 3 EnumDescriptorProto' as const,
    type: {},
    fileDescriptorProtos: [...errorDetailFiles()],
  };
  const protocol = { ...loadClientProtocol(loadSync), ...loadSync(health.protoPath), errorDetails };
  new ReflectionService(protocol).addToServer(collector);
  return versions;
}

/** A minimal fake stream that captures the library's synchronous response to one request. */
class OneCall extends EventEmitter {
  response: Message | null = null;

  write(response: Message): void {
    this.response = response;
  }
}

function handleRequest(version: Version | undefined, request: Uint8Array): Uint8Array<ArrayBuffer> | null {
  if (version === undefined) throw new Error('unsupported version of the reflection service');
  let message: Message;
  try {
    message = version.method.requestDeserialize(Buffer.from(request.buffer, request.byteOffset, request.byteLength));
  } catch {
    return null;
  }
  const call = new OneCall();
  version.handle(call);
  call.emit('data', message);
  if (call.response === null) throw new Error('the reflection library did not respond');
  // Copy the response into its own buffer, because transferring a view to another thread transfers the entire underlying buffer.
  return new Uint8Array(version.method.responseSerialize(call.response));
}

runWorker().catch((error: unknown) => {
  // Rethrow as an uncaught exception, which terminates this thread and notifies its parent.
  process.nextTick(() => {
    throw error;
  });
});
