import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fromJSON, type MethodDefinition, type PackageDefinition, type ServiceDefinition } from '@grpc/proto-loader';
import { Root } from 'protobufjs';
import { toDomain, type Message } from './domain-form';

/** Declares DiagnosticsService, and imports the file of MaintenanceService. */
const protoFile = 'grove/v1/diagnostics.proto';

/** The generated codecs of one unary RPC. */
export interface Stub {
  /** `request` is in proto3 JSON. */
  encode(request: Message): Buffer;
  /** Returns the response as the type that `@grove/wire` has for it. Throws if the bytes are malformed. */
  decode(response: Buffer): Message;
}

let schema: Root | undefined;
let definitions: PackageDefinition | undefined;

/** Returns the stub of an RPC of MaintenanceService or DiagnosticsService. `service` is fully qualified. */
export function stubOf(service: string, method: string): Stub {
  schema ??= loadSchema();
  definitions ??= fromJSON(schema.toJSON(), { longs: Number, defaults: true });
  const { requestSerialize, responseDeserialize } = (definitions[service] as ServiceDefinition)[method] as MethodDefinition<
    Message,
    Message
  >;
  const responseType = schema.lookupType(`grove.v1.${method}Response`);
  return { encode: requestSerialize, decode: (response) => toDomain(responseType, responseDeserialize(response)) };
}

/** Parses the .proto files. They are in the nearest `proto` directory above this file, both in a clone and in the installed package. */
function loadSchema(): Root {
  let directory = __dirname;
  for (; !existsSync(join(directory, 'proto', protoFile)); directory = dirname(directory)) {
    if (directory === dirname(directory)) throw new Error(`cannot find proto/${protoFile} in or above ${__dirname}; reinstall Grove`);
  }
  const root = new Root();
  root.resolvePath = (_importer, file) => join(directory, 'proto', file);
  root.loadSync(protoFile).resolveAll();
  return root;
}
