import { createHash } from 'node:crypto';
import type { Headers } from '@grove/http2';
import { MZXID_ABSENT, type CallOptions } from '@grove/wire';
import { badRequest, dataTooLarge, hasReason, quoted, refusal } from './http-error';
import type { Answered, MethodCaller } from './method-caller';
import {
  ABSENT_ETAG,
  dataEtag,
  isList,
  matches,
  parsePreconditions,
  preconditionFailed,
  writeConditions,
  type WriteCondition,
} from './preconditions';
import { statHeaders, type Reply } from './reply';
import { parseDeleteTarget, parsePutTarget } from './request-target';

const REQUEST_ID_BYTES = 16;
const KEY_CHARS_MAX = 255;

type Write<Result> = (condition: WriteCondition, options: Partial<CallOptions>) => Promise<Result>;

/** Serves PUT. */
export async function put(methods: MethodCaller, headers: Headers, data: Buffer, dataBytesMax: number): Promise<Reply> {
  const path = parsePutTarget(headers.get(':path') ?? '');
  checkIsRawBody(headers);
  const write: Write<Answered<'setData'> | Answered<'put'>> = (condition, options) =>
    condition === 'exists'
      ? methods.call<'setData'>({ type: 'setData', path, data, version: null }, options)
      : methods.call<'put'>({ type: 'put', path, data, parents: true, ...(condition !== null && { expectedMzxid: condition }) }, options);
  const { zxid, result } = await conditional(methods, headers, path, write).catch((error: unknown) => {
    // The method's own message can name the limit on a message, which is higher than the limit on data.
    throw hasReason(error, 'DATATOOLARGE') && data.length > dataBytesMax ? dataTooLarge(data.length, dataBytesMax) : error;
  });
  const isCreated = result.type === 'put' && result.created;
  return { status: isCreated ? 201 : 204, headers: { ...statHeaders(result.stat), 'grove-zxid': String(zxid) } };
}

/** Serves DELETE. */
export async function remove(methods: MethodCaller, headers: Headers): Promise<Reply> {
  const { path, isRecursive, breakLocks } = parseDeleteTarget(headers.get(':path') ?? '');
  const { zxid } = await conditional(methods, headers, path, (condition, options) => {
    if (condition === MZXID_ABSENT)
      throw refusal(412, 'BADVERSION', 'the precondition holds only for a missing znode; send the current ETag in if-match');
    const expected = typeof condition === 'number' && { expectedMzxid: condition };
    return methods.call<'delete'>({ type: 'delete', path, version: null, subtree: isRecursive, breakLocks, ...expected }, options);
  });
  return { status: 204, headers: { 'grove-zxid': String(zxid) } };
}

/**
 * Attempts the write under each condition that the preconditions allow, until one holds. Every attempt is atomic. The attempts depend only
 * on the request, so a retry with the same Idempotency-Key repeats their results. A missing znode also fails a precondition with 412.
 */
async function conditional<Result>(methods: MethodCaller, headers: Headers, path: string, write: Write<Result>): Promise<Result> {
  const preconditions = parsePreconditions(headers);
  const { ifMatch, ifNoneMatch } = preconditions;
  if (isList(ifNoneMatch) && !isList(ifMatch)) {
    // An `mzxid` never recurs, so a znode that no longer has one of these ETags cannot have it at the time of the write.
    const etag = await currentEtag(methods, path);
    if (etag !== ABSENT_ETAG && matches(ifNoneMatch, etag)) throw preconditionFailed(path, preconditions);
  }
  for (const [attempt, condition] of writeConditions(preconditions).entries()) {
    const written = write(condition, callOptionsOf(headers, attempt));
    try {
      return await written;
    } catch (error) {
      if (condition === null || !(hasReason(error, 'BADVERSION') || hasReason(error, 'NONODE'))) throw error;
    }
  }
  throw preconditionFailed(path, preconditions);
}

async function currentEtag(methods: MethodCaller, path: string): Promise<string> {
  try {
    const { result } = await methods.call<'exists'>({ type: 'exists', path, watch: false }, { linearizable: true });
    return dataEtag(result.stat.mzxid);
  } catch (error) {
    if (hasReason(error, 'NONODE')) return ABSENT_ETAG;
    throw error;
  }
}

/** Rejects a body that is not the complete, unencoded data, because a later GET would return something else than the client meant. */
function checkIsRawBody(headers: Headers): void {
  if (headers.has('content-range')) throw badRequest('partial writes are not supported; send all data without content-range');
  for (const [name, plain] of [
    ['content-encoding', 'identity'],
    ['transfer-encoding', 'chunked'],
  ] as const) {
    const value = headers.get(name) ?? plain;
    if (value.toLowerCase() !== plain)
      throw refusal(415, 'BADARGUMENTS', `${name} ${quoted(value)} is not supported; the body is stored as sent, so omit the header`);
  }
}

function callOptionsOf(headers: Headers, attempt: number): Partial<CallOptions> {
  const key = headers.get('idempotency-key');
  if (key === undefined) return {};
  if (key === '' || key.length > KEY_CHARS_MAX) throw badRequest(`idempotency-key must have 1 to ${KEY_CHARS_MAX} characters; use a UUID`);
  // A header cannot contain a line break, so no other key has the ID of a later attempt.
  const name = attempt === 0 ? key : `${key}\n${attempt}`;
  return { requestId: createHash('sha256').update(name).digest().subarray(0, REQUEST_ID_BYTES) };
}
