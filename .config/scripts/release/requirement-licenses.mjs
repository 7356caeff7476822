// @ts-check
/** The licenses of the libraries that go.mod, pyproject.toml and pom.xml require. None of these files records them. */
import { SetupError } from '../setup.mjs';

const licenses = new Map([
  ['golang.org/x/net', 'BSD-3-Clause'],
  ['golang.org/x/sys', 'BSD-3-Clause'],
  ['golang.org/x/text', 'BSD-3-Clause'],
  ['google.golang.org/genproto/googleapis/rpc', 'Apache-2.0'],
  ['google.golang.org/grpc', 'Apache-2.0'],
  ['google.golang.org/protobuf', 'BSD-3-Clause'],
  ['grpcio', 'Apache-2.0'],
  ['protobuf', 'BSD-3-Clause'],
  // Maven's libraries are listed by their group.
  ['com.google.api.grpc', 'Apache-2.0'],
  ['com.google.code.gson', 'Apache-2.0'],
  ['com.google.guava', 'Apache-2.0'],
  ['com.google.protobuf', 'BSD-3-Clause'],
  ['grovekeeper', 'Apache-2.0'],
  ['io.grpc', 'Apache-2.0'],
  ['io.netty', 'Apache-2.0'],
  ['io.perfmark', 'Apache-2.0'],
  ['org.slf4j', 'MIT'],
  ['org.springframework.boot', 'Apache-2.0'],
]);

/** @type {(name: string) => string} */
export function requirementLicense(name) {
  const license = licenses.get(name);
  if (license !== undefined) return license;
  throw new SetupError(`The license of ${name} is unknown. Add it to .config/scripts/release/requirement-licenses.mjs.`);
}
