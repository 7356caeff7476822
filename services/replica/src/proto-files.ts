import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const DESCRIPTORS = join('proto', 'grove', 'v1', 'descriptors.binpb');

/**
 * Returns the descriptors of the client-facing .proto files as an encoded google.protobuf.FileDescriptorSet. They are in the nearest
 * `proto` directory above this file, both in a clone and in the installed package.
 */
export function clientDescriptors(): Buffer {
  for (let directory = __dirname; ; directory = dirname(directory)) {
    if (existsSync(join(directory, DESCRIPTORS))) return readFileSync(join(directory, DESCRIPTORS));
    if (directory === dirname(directory)) throw new Error(`cannot find ${DESCRIPTORS} in or above ${__dirname}; reinstall Grove`);
  }
}
