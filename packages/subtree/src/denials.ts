import { Right } from './codes';

/**
 * Returns why a copy or move must be refused, given GetHistoryInfo's `lifted_denials`, or null. A copy leaves the original protected
 * against changes, so only reading counts.
 */
export function liftedDenialError(source: string, destination: string, isMove: boolean, lifted = 0): string | null {
  if ((lifted & (isMove ? Right.all : Right.read)) === 0) return null;
  return `the access policy has a denial for ${source}, or a part of it, that would not apply at ${destination}; have an administrator add it there with \`grove access deny\``;
}
