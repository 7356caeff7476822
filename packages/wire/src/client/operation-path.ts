import { ByteReader } from '../encoding/byte-reader';
import { OperationField, byOperationField } from './operation-table';
import { pathOfPart } from './unary';

const PATH = (1 << 3) | 2;

/** Operations whose first field is not a path or a list of parts. The first field of addAuth is a secret and must not be exposed. */
const withoutPath = byOperationField(({ request }) => (request['path'] ?? request['prefix'] ?? request['parts'])?.[0] !== 1, false);

/**
 * Returns the path that an encoded operation refers to, or the first path of a multi. Returns an empty string if the operation has no path.
 * The operation is encoded in buffer[start, end), which includes its tag.
 */
export function pathOfOperation(field: number, buffer: Uint8Array, start: number, end: number): string {
  if (withoutPath[field] === true) return '';
  const reader = new ByteReader(buffer, start, end);
  reader.next();
  reader.enter();
  if (field === OperationField.multi || field === OperationField.multiRead) {
    return reader.failed ? '' : pathOfPart(buffer.subarray(reader.position, reader.end), 0);
  }
  while (reader.next()) {
    if (reader.key === PATH) return reader.string();
    reader.skip();
  }
  return '';
}
