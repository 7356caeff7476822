import { pathProblem } from '@grove/subtree';
import { isWithin, parentOf } from '@grove/wire/client/znode-path';
import { childOf, isReserved, nameOf } from '../paths';

/** Returns the path, or throws if znodes cannot be written there. */
function checkDestination(path: string): string {
  const problem = path === '/' ? null : pathProblem(path);
  if (problem !== null) throw new Error(`The destination is not a valid path: ${problem}.`);
  if (isReserved(path)) throw new Error(`${path} is reserved by Grove. Choose a path outside /zookeeper.`);
  return path;
}

/** Resolves the destination of a copy or move. As in `grove cp`, a trailing slash keeps the name of the source. */
export function copyDestinationOf(source: string, typed: string): string {
  const destination = checkDestination(typed.endsWith('/') ? typed + nameOf(source) : typed);
  if (isWithin(destination, source)) throw new Error(`${source} cannot be copied or moved into itself. Choose a destination outside it.`);
  if (isWithin(source, destination))
    throw new Error(`${destination} contains ${source}. Enter the full new path, or end the destination with / to keep the name.`);
  return destination;
}

/**
 * Resolves the destination of an import. `source` is the path that was exported, or `/` for a plain directory. A trailing slash keeps the
 * name of the source, unless the destination already has that name and is not the parent of the source.
 */
export function importDestinationOf(source: string, typed: string): string {
  const path = checkDestination(typed.replace(/(.)\/$/, '$1'));
  if (source === '/' || !typed.endsWith('/') || (nameOf(path) === nameOf(source) && path !== parentOf(source))) return path;
  return checkDestination(childOf(path, nameOf(source)));
}
