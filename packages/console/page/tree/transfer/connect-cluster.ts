import { Cluster, ErrorCode, type Answer, type Limits, type Request } from '@grove/subtree';
import type { Acl, Json, OperationResult, PastZnode } from '@grove/wire';
import { call, CallError } from '../../calls';
import { readHistory } from '../../history/history-calls';
import { fromJson, toJson } from '../../json-mapping';
import { callInOrder } from '../in-order';

/** The browser's six connections to the console also serve the tree's watch and the polls. */
const requestsAtOnce = 4;
const throttledMsMax = 30_000;
/** Limits for one multi. They keep its conversion from JSON short. */
const multiPartsMax = 1_000;
const frameBytesMax = 256_000;

/** Errors that concern a request's znodes. Any other CallError passes through, with its explanation. */
const answeredErrors = ['NONODE', 'NODEEXISTS', 'BADVERSION', 'NOTEMPTY', 'NOCHILDRENFOREPHEMERALS', 'NOAUTH', 'THROTTLEDOP'] as const;

/** Returns the limits for the page's writes. */
export async function readLimits(signal: AbortSignal): Promise<Limits> {
  const info = await call('GetServerInfo', {}, { signal });
  return {
    ...info,
    maxMultiParts: Math.min(info.maxMultiParts, multiPartsMax),
    maxFrameBytes: Math.min(info.maxFrameBytes / 2, frameBytesMax),
  };
}

/** Lets the subtree package send requests as JSON. `signal` aborts only reads, because the outcome of an aborted write would be unknown. */
export async function connectCluster(signal: AbortSignal, aclCache = new Map<string, readonly Acl[]>()): Promise<Cluster> {
  const limits = await readLimits(signal);
  const execute = async (request: Request): Promise<Answer> => {
    const { type, ...fields } = request;
    const isWrite = ['multi', 'put', 'setAcl', 'advanceSequence'].includes(type);
    const answer = { code: ErrorCode.OK, zxid: 0, message: '', retryAfterMs: 0, result: null };
    try {
      const method = type.replace(/./, (letter) => letter.toUpperCase()) as Capitalize<typeof type>;
      const response = await callInOrder(method, toJson(fields), isWrite ? undefined : signal);
      return { ...answer, zxid: Number(response.zxid), result: isWrite ? null : resultOf(type, response) };
    } catch (error) {
      const name = answeredErrors.find((each) => error instanceof CallError && error.reason === each);
      if (name === undefined) throw error;
      return { ...answer, code: ErrorCode[name] };
    }
  };
  const readAt = async (path: string, zxid: number): Promise<PastZnode[]> => {
    const znodes: PastZnode[] = [];
    await readHistory('ReadAt', { path, at: { zxid }, depth: -1 }, signal, (response) => {
      znodes.push(...(fromJson(response.znodes) as PastZnode[]));
      return 'more';
    });
    return znodes;
  };
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  return new Cluster({ limits, concurrency: requestsAtOnce, throttledMsMax, aclCache, execute, readAt, sleep });
}

function resultOf(type: string, response: object): OperationResult {
  const results = (response as Partial<Json.MultiReadResponse>).results?.map(({ code, exists }) => ({
    code,
    result: exists === undefined ? null : { type: 'exists', stat: exists.stat ?? null },
  }));
  return { type, stat: null, ...(fromJson({ ...response, results }) as object) } as OperationResult;
}
