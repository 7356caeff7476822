import type { GetChildrenRequest } from '@grove/wire';
import type { ReferenceListing } from '@grove/tree/testing/reference-tree';
import { textOrNone, type RequestRecord, type ObservedResponse } from '../history';
import type { ReplayResult } from '../replay';
import { sameValue, show } from './same-value';

/**
 * Checks one page of a paginated listing. The page must be the next slice of the children at the response's zxid, ordered newest first and
 * starting after the previous page's last child. This must hold even if the children change between pages or the pages come from different
 * replicas, so a child that exists throughout the listing is returned exactly once. Returns a description of the problem, or null if the
 * page is correct.
 */
export function checkListing(
  request: RequestRecord,
  operation: GetChildrenRequest,
  response: ObservedResponse,
  replayed: ReplayResult,
): string | null {
  const listing = replayed.listings.get(request);
  if (listing === undefined) return 'has no replayed listing to compare with';
  if (response.code !== listing.code) return `has code ${response.code}; expected ${listing.code}`;
  if (response.code !== 0) return null;
  const { result } = response;
  if (result?.type !== 'getChildren') return `has the unexpected result ${show(result)}`;
  const { pageSize, pageToken, withData = false, withStat = false } = operation;
  const createdBefore = request.previousPage === null ? Infinity : lastCreationOrderOf(request.previousPage, replayed);
  const remaining = listing.children.filter(({ creationOrder }) => creationOrder < createdBefore);
  const page = pageSize === undefined ? remaining : remaining.slice(0, pageSize);
  if (
    !sameValue(
      namesOf(result),
      page.map(({ name }) => name),
    )
  ) {
    return `lists ${show(namesOf(result))}; expected ${show(page.map(({ name }) => name))} out of ${listing.children.length} children`;
  }
  const isPaged = pageSize !== undefined || pageToken !== undefined;
  if ((result.nextPageToken !== undefined) !== (isPaged && page.length < remaining.length)) {
    return `${result.nextPageToken === undefined ? 'has no next page token' : 'has a next page token'}, but ${remaining.length - page.length} children remain`;
  }
  if (!sameValue(result.stat, listing.stat)) return `has Stat ${show(result.stat)}; expected ${show(listing.stat)}`;
  for (const [at, { name, stat, data, noData }] of (result.entries ?? []).entries()) {
    const child = page[at];
    const expectedStat = withStat ? (child?.stat ?? null) : null;
    const expectedData = withData ? (child?.data ?? '') : '';
    if (!sameValue(stat, expectedStat)) return `has Stat ${show(stat)} for ${name}; expected ${show(expectedStat)}`;
    const text = textOrNone(data, noData);
    if (text !== expectedData) return `has data ${text.slice(0, 40)} for ${name}; expected ${expectedData.slice(0, 40)}`;
  }
  if ((result.entries !== undefined) !== ((withData || withStat) && page.length > 0))
    return 'does not have the requested fields for each child';
  return null;
}

/** Returns the creation order of the last child on a page. */
function lastCreationOrderOf(request: RequestRecord, replayed: ReplayResult): number {
  const result = request.answer?.result;
  const children: ReferenceListing['children'] = replayed.listings.get(request)?.children ?? [];
  const last = result?.type === 'getChildren' ? namesOf(result).at(-1) : undefined;
  return children.find(({ name }) => name === last)?.creationOrder ?? Infinity;
}

function namesOf(result: {
  readonly children: readonly string[];
  readonly entries?: readonly { readonly name: string }[];
}): readonly string[] {
  return result.entries === undefined ? result.children : result.entries.map(({ name }) => name);
}
