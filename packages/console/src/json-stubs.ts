import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { loadPackageDefinition } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { Root } from 'protobufjs';

const protoPackage = 'grove/v1';

/** Parses the .proto files. They are in the nearest `proto` directory above this file, both in a clone and in the installed package. */
function loadSchema(): Root {
  let directory = __dirname;
  for (; !existsSync(join(directory, 'proto', protoPackage)); directory = dirname(directory)) {
    if (directory === dirname(directory)) throw new Error(`cannot find proto/${protoPackage} in or above ${__dirname}; reinstall Grove`);
  }
  const root = new Root();
  root.resolvePath = (_importer, file) => join(directory, 'proto', file);
  const files = readdirSync(join(directory, 'proto', protoPackage)).filter((name) => name.endsWith('.proto'));
  return root.loadSync(files.map((name) => `${protoPackage}/${name}`));
}

/** The stubs of all services. Their messages have the form of proto3 JSON, except that an absent message field is null. */
export const jsonStubs = loadPackageDefinition(
  fromJSON(loadSchema().toJSON(), { longs: String, enums: String, bytes: String, defaults: true }),
);
