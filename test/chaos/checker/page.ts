import type { OperationOf, Outcome } from './history';
import type { Caller, Model } from './model';
import { difference } from './outcome';

export function namesOf({ children, entries }: Outcome): readonly string[] {
  return entries !== undefined && entries.length > 0 ? entries.map(({ name }) => name) : (children ?? []);
}

/**
 * Compares a listing of children, or one page of it, with the model. Describes the difference, or returns null if they match. Completeness
 * across pages is checked by the "pages" rule.
 */
export function pageDifference(model: Model, operation: OperationOf<'getChildren'>, caller: Caller, recorded: Outcome): string | null {
  const { path, pageSize = Infinity, pageToken } = operation;
  const all = model.children(path);
  const names = namesOf(recorded);
  if (names.length > pageSize) return `page has ${names.length} children, but the page size is ${pageSize}`;
  const unknownChild = names.find((name) => !all.includes(name));
  if (unknownChild !== undefined) return `'${unknownChild}' is not a child`;
  const isOnlyPage = pageToken === undefined && recorded.nextPageToken === undefined;
  if (isOnlyPage && new Set(names).size !== all.length) return `the only page has ${names.length} children, expected ${all.length}`;
  if (recorded.nextPageToken !== undefined && names.length === 0) return 'an empty page has a next page token';
  for (const { name, ...shown } of recorded.entries ?? []) {
    const problem = difference(model.child(path === '/' ? `/${name}` : `${path}/${name}`, operation, caller), shown);
    if (problem !== null) return `'${name}': ${problem}`;
  }
  const { children: _, entries: __, nextPageToken: ___, ...ofParent } = recorded;
  return difference(model.read({ type: 'getChildren', path, watch: false }, caller).outcome, ofParent);
}
