import {
  ErrorCode,
  type Child,
  type MultiPartResult,
  type MultiReadPartResult,
  type OperationType,
  type ResultOf,
  type Stat,
} from '@grove/wire';
import type { ResultMapper } from './promised-request';
import type { ChildrenPage, DataResult, PartOutcome, PutResult } from './results';
import { withAccessors } from './session/data-accessors';

/** Converts responses to the results of the client's methods. Frequent operations share a mapper, to avoid an allocation per call. */

const NO_DATA = new Uint8Array(0);

export const read: ResultMapper<'getData', DataResult> = {
  of: ({ data, stat, noData }, zxid, path) => withAccessors(noData === true ? { data, stat, zxid, noData } : { data, stat, zxid }, path),
};
export const created: ResultMapper<'create', { readonly path: string; readonly stat: Stat; readonly zxid: number }> = {
  of: ({ path, stat }, zxid) => ({ path, stat, zxid }),
};
export const deleted: ResultMapper<'delete', { readonly deleted: number; readonly zxid: number }> = {
  of: (result, zxid) => ({ deleted: result.deleted ?? 1, zxid }),
};
export const changed: ResultMapper<'setData' | 'setAcl' | 'advanceSequence', { readonly stat: Stat; readonly zxid: number }> = {
  of: ({ stat }, zxid) => ({ stat, zxid }),
};
export const stored: ResultMapper<'put', PutResult> = {
  of: (result, zxid) => ({ stat: result.stat, created: result.created, zxid }),
};
export const found: ResultMapper<'exists', Stat | null> = {
  of: ({ stat }) => stat,
  unless: { code: ErrorCode.NONODE, value: null },
};
export const listed: ResultMapper<'getChildren', { readonly children: readonly string[]; readonly stat: Stat; readonly zxid: number }> = {
  of: ({ children, stat }, zxid) => ({ children, stat, zxid }),
};
export const done: ResultMapper<OperationType, { readonly zxid: number }> = { of: (_result, zxid) => ({ zxid }) };

export function childrenPageOf(parent: string, result: ResultOf<'getChildren'>, zxid: number, withData: boolean): ChildrenPage {
  const prefix = parent === '/' ? '/' : `${parent}/`;
  const entries = result.entries ?? result.children.map((name): Child => ({ name, stat: null, data: NO_DATA }));
  const children = entries.map((child) => withAccessors(child, prefix + child.name, withData && child.stat !== null));
  return { children, stat: result.stat, zxid };
}

/** Adds the accessors to the results of getData operations. `parts` are the operations that were sent. */
export function outcomesOf<Part extends MultiPartResult | MultiReadPartResult>(
  results: readonly Part[],
  parts: readonly { readonly path: string }[],
): readonly PartOutcome<Part>[] {
  for (const [at, { result }] of results.entries()) if (result?.type === 'getData') withAccessors(result, parts[at]?.path ?? '');
  return results as readonly unknown[] as readonly PartOutcome<Part>[];
}
