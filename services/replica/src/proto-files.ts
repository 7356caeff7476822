import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Returns an encoded google.protobuf.FileDescriptorSet of the client-facing .proto files, the standard error details and the health
 * service. Concatenating encoded sets merges them.
 */
export function clientDescriptors(): Buffer {
  return Buffer.concat(['standard-descriptors.binpb', 'descriptors.binpb'].map((name) => read(join('proto', 'grove', 'v1', name))));
}

/** Reads from the nearest directory above this file that has `path`, both in a clone and in the installed package. */
function read(path: string): Buffer {
  for (let directory = __dirname; ; directory = dirname(directory)) {
    if (existsSync(join(directory, path))) return readFileSync(join(directory, path));
    if (directory === dirname(directory)) throw new Error(`cannot find ${path} in or above ${__dirname}; reinstall Grove`);
  }
}
