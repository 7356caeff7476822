import { createHash } from 'node:crypto';
import type { Headers } from '@grove/http2';
import type { CallOptions } from '@grove/wire';
import { badRequest, dataTooLarge, hasReason, quoted, refusal } from './http-error';
import type { MethodCaller } from './method-caller';
import { parseWriteCondition, preconditionFailed, type WriteCondition } from './preconditions';
import { statHeaders, type Reply } from './reply';
import { parseDeleteTarget, parsePutTarget } from './request-target';

const REQUEST_ID_BYTES = 16;
const KEY_CHARS_MAX = 255;

/** Serves PUT. */
export async function put(methods: MethodCaller, headers: Headers, data: Buffer, dataBytesMax: number): Promise<Reply> {
  const path = parsePutTarget(headers.get(':path') ?? '');
  checkIsRawBody(headers);
  const options = callOptionsOf(headers);
  const condition = parseWriteCondition(headers, 'PUT');
  const write =
    condition === 'exists'
      ? methods.call<'setData'>({ type: 'setData', path, data, version: null }, options)
      : methods.call<'put'>({ type: 'put', path, data, parents: true, ...(condition !== null && { expectedMzxid: condition }) }, options);
  const { zxid, result } = await conditional<Awaited<typeof write>>(write, path, condition).catch((error: unknown) => {
    // The method's own message can name the limit on a message, which is higher than the limit on data.
    throw hasReason(error, 'DATATOOLARGE') && data.length > dataBytesMax ? dataTooLarge(data.length, dataBytesMax) : error;
  });
  const isCreated = result.type === 'put' && result.created;
  return { status: isCreated ? 201 : 204, headers: { ...statHeaders(result.stat), 'grove-zxid': String(zxid) } };
}

/** Serves DELETE. */
export async function remove(methods: MethodCaller, headers: Headers): Promise<Reply> {
  const { path, isRecursive } = parseDeleteTarget(headers.get(':path') ?? '');
  const options = callOptionsOf(headers);
  const condition = parseWriteCondition(headers, 'DELETE');
  const expected = typeof condition === 'number' && { expectedMzxid: condition };
  const write = methods.call<'delete'>({ type: 'delete', path, version: null, subtree: isRecursive, ...expected }, options);
  const { zxid } = await conditional(write, path, condition);
  return { status: 204, headers: { 'grove-zxid': String(zxid) } };
}

/** Reports a failed precondition as 412, also if the cause is a missing znode. */
async function conditional<Result>(write: Promise<Result>, path: string, condition: WriteCondition): Promise<Result> {
  try {
    return await write;
  } catch (error) {
    const hasFailed = condition !== null && (hasReason(error, 'BADVERSION') || hasReason(error, 'NONODE'));
    throw hasFailed ? preconditionFailed(path, condition) : error;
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

function callOptionsOf(headers: Headers): Partial<CallOptions> {
  const key = headers.get('idempotency-key');
  if (key === undefined) return {};
  if (key === '' || key.length > KEY_CHARS_MAX) throw badRequest(`idempotency-key must have 1 to ${KEY_CHARS_MAX} characters; use a UUID`);
  return { requestId: createHash('sha256').update(key).digest().subarray(0, REQUEST_ID_BYTES) };
}
