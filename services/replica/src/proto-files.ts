import type { loadSync, PackageDefinition } from '@grpc/proto-loader';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The client-facing .proto files, relative to the `proto` directory. */
const clientFiles = ['coordination', 'maintenance', 'recipe', 'diagnostics', 'history'].map((name) => `grove/v1/${name}.proto`);

/**
 * Returns the nearest `proto` directory at or above `start`. The search works when running from source, from built code, or in a container
 * that keeps the repository layout.
 */
export function findProtoDirectory(start: string = __dirname): string {
  for (let directory = start; ; directory = dirname(directory)) {
    const candidate = join(directory, 'proto');
    if (clientFiles.every((file) => existsSync(join(candidate, file)))) return candidate;
    if (directory === dirname(directory))
      throw new Error(`cannot find a 'proto' directory with ${clientFiles.join(' and ')} in or above ${start}`);
  }
}

/** Returns the descriptors of the client-facing .proto files as an encoded google.protobuf.FileDescriptorSet. */
export function clientDescriptors(): Buffer {
  return readFileSync(join(findProtoDirectory(), 'grove', 'v1', 'descriptors.binpb'));
}

/**
 * Loads the `grove.v1` definitions, with int64 and enum values as numbers and names in camel case. The caller passes `load` so that
 * proto-loader is imported only when needed.
 */
export function loadClientProtocol(load: typeof loadSync): PackageDefinition {
  return load(clientFiles, { includeDirs: [findProtoDirectory()], longs: Number, enums: Number, defaults: true, keepCase: false });
}
