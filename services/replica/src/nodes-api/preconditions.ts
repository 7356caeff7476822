import type { Headers } from '@grove/http2';
import { MZXID_ABSENT } from '@grove/wire';
import { badRequest, quoted, refusal, type HttpError } from './http-error';

/** The ETag of a znode that does not exist. It lets a script wait for a creation without missing one between two requests. */
export const ABSENT_ETAG = '"absent"';

/** The condition of a write: none, that the znode exists, or the `mzxid` that the znode must have (`MZXID_ABSENT` if it must not exist). */
export type WriteCondition = null | 'exists' | number;

const conditionalHeaders = ['if-match', 'if-none-match', 'if-modified-since', 'if-unmodified-since', 'if-range', 'if'];
/** An entity tag (RFC 9110, section 8.8.3), except one with a comma, which Grove never issues. */
const entityTag = /^(W\/)?"[\x21\x23-\x7e]*"$/;

/** Returns the ETag of a znode's data. Unlike a version, an `mzxid` is not reused by a znode that was deleted and created again. */
export function dataEtag(mzxid: number): string {
  return `"${mzxid}"`;
}

/**
 * Parses the precondition of a read. Returns a function that tests whether the client already has an ETag, or null if there is none.
 * @throws HttpError if a precondition is malformed or unsupported
 */
export function parseReadCondition(headers: Headers): ((etag: string) => boolean) | null {
  const value = onlyCondition(headers, ['if-none-match'])?.value;
  if (value === undefined) return null;
  if (value === '*') return (etag) => etag !== ABSENT_ETAG;
  // If-None-Match uses the weak comparison. A proxy that compresses a response weakens its ETag.
  const tags = tagsOf('if-none-match', value).map((tag) => tag.replace(/^W\//, ''));
  return (etag) => tags.includes(etag);
}

/** @throws HttpError if a precondition is malformed or unsupported, or can never hold */
export function parseWriteCondition(headers: Headers, method: 'PUT' | 'DELETE'): WriteCondition {
  const condition = onlyCondition(headers, method === 'PUT' ? ['if-match', 'if-none-match'] : ['if-match']);
  if (condition === undefined) return null;
  const { name, value } = condition;
  if (name === 'if-none-match') {
    if (value === '*') return MZXID_ABSENT;
    throw badRequest('a PUT supports if-none-match only with the value *; use if-match to compare an ETag');
  }
  if (value === '*') return 'exists';
  const [tag = '', ...others] = tagsOf(name, value);
  if (others.length > 0 || tag.startsWith('W/')) throw badRequest('if-match supports only one strong ETag or *; send the ETag of a GET');
  if (tag === ABSENT_ETAG && method === 'PUT') return MZXID_ABSENT;
  const mzxid = Number(tag.slice(1, -1));
  if (Number.isSafeInteger(mzxid) && mzxid >= 0 && dataEtag(mzxid) === tag) return mzxid;
  throw refusal(412, 'BADVERSION', `${quoted(tag)} is not the ETag of a znode's data; send the ETag of a GET without a query`);
}

export function preconditionFailed(path: string, condition: WriteCondition): HttpError {
  if (condition === MZXID_ABSENT) return refusal(412, 'BADVERSION', `${quoted(path)} already exists`);
  if (condition === 'exists') return refusal(412, 'BADVERSION', `${quoted(path)} does not exist`);
  return refusal(412, 'BADVERSION', `${quoted(path)} was changed or deleted; read it again, and retry with its new ETag`);
}

function onlyCondition(headers: Headers, supported: readonly string[]): { name: string; value: string } | undefined {
  const present = conditionalHeaders.filter((name) => headers.has(name));
  const unsupported = present.find((name) => !supported.includes(name));
  if (unsupported !== undefined) throw badRequest(`this method does not support the header ${unsupported}; use ${supported.join(' or ')}`);
  if (present.length > 1) throw badRequest(`${present.join(' and ')} cannot be combined; use one of them`);
  return present.map((name) => ({ name, value: (headers.get(name) ?? '').trim() }))[0];
}

function tagsOf(name: string, value: string): readonly string[] {
  const tags = value.split(',').map((tag) => tag.trim());
  if (tags.every((tag) => entityTag.test(tag))) return tags;
  throw badRequest(`${name}: ${quoted(value)} is not an ETag; send the ETag with its double quotes, such as "42"`);
}
