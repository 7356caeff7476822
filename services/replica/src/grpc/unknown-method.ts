import { GrpcStatus } from '@grove/wire';
import { clientServices, methodPath } from './client-protocol';

/** Maximum length of the path quoted in the message. */
const PATH_CHARS_MAX = 256;

/** Returns the failure for a path that has no method. If one of Grove's services has a method of that name, the message names it. */
export function unknownMethod(path: string, methodOf: (path: string) => unknown): { readonly code: number; readonly details: string } {
  const name = path.slice(path.lastIndexOf('/') + 1);
  const intended = clientServices.map((service) => methodPath(service, name)).find((other) => methodOf(other) !== undefined);
  const remedy = intended === undefined ? '' : `; call ${intended} instead`;
  return { code: GrpcStatus.UNIMPLEMENTED, details: `the server does not implement the method ${path.slice(0, PATH_CHARS_MAX)}${remedy}` };
}
