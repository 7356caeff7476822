import type { Part, Request } from '@grove/subtree';
import { Right } from '@grove/wire';

/** Deliberate bugs that the subtree workload must find, and the property that each one violates. */
export const SUBTREE_FAULTS = {
  'copy-not-checked': 'a move never deletes a znode without an identical copy',
  'acl-change-ignored': 'a move never deletes a znode without an identical copy',
  'preview-ignored': 'a restore writes only what was confirmed',
  'recreation-ignored': 'a restore writes only what was confirmed',
  'temporary-acl-unreadable': 'a rerun converges',
  'counter-not-set': 'no sequence number repeats',
} as const;
export type SubtreeFault = keyof typeof SUBTREE_FAULTS;

/** Returns the request that the package would send if it had the fault. */
export function plantedRequest(request: Request, fault: SubtreeFault | null): Request {
  if (fault === null || request.type !== 'multi') return request;
  const planted = (part: Part): Part => {
    const { expectedAversion, expectedCzxid, nextSequence, ...plain } = part as Part & {
      expectedAversion?: number;
      expectedCzxid?: number;
      nextSequence?: number;
    };
    if (fault === 'copy-not-checked' && plain.type === 'check') return { ...plain, version: null };
    if (
      fault === 'acl-change-ignored' &&
      expectedAversion !== undefined &&
      part.type === 'delete' &&
      request.parts.some(({ type }) => type !== 'delete')
    )
      return plain;
    if (fault === 'recreation-ignored' && expectedCzxid !== undefined && request.parts.some(({ type }) => type === 'setData')) return plain;
    if (fault === 'counter-not-set' && nextSequence !== undefined) return plain;
    if (fault !== 'temporary-acl-unreadable' || part.type !== 'create' || part.acl === undefined) return part;
    return { ...part, acl: part.acl.filter(({ rights }) => rights !== (Right.admin | Right.read | Right.write)) };
  };
  return { type: 'multi', parts: request.parts.map(planted) };
}
