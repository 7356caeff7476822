import { Cluster, ErrorCode, type Answer, type Limits, type Request } from '@grove/subtree';
import type { Acl, OperationResult, PastZnode } from '@grove/wire';
import { call, CallError } from '../../calls';
import { readHistory } from '../../history/history-calls';
import { fromBase64, toBase64 } from '../bytes';
import { callInOrder } from '../in-order';

/** The browser's six connections to the console also serve the tree's watch and the polls. */
const requestsAtOnce = 4;
const throttledMsMax = 30_000;
/** Limits for one multi. They keep its conversion from JSON short. */
const multiPartsMax = 1_000;
const frameBytesMax = 256_000;

/** The fields of a Stat that JSON has as strings or may omit. */
const statNumbers = [
  'czxid',
  'mzxid',
  'pzxid',
  'ctimeMs',
  'mtimeMs',
  'version',
  'cversion',
  'aversion',
  'ownerSessionId',
  'ttlMs',
  'dataLength',
  'numChildren',
];
/** Errors that concern a request's znodes. Any other CallError passes through, with its explanation. */
const answeredErrors = ['NONODE', 'NODEEXISTS', 'BADVERSION', 'NOTEMPTY', 'NOCHILDRENFOREPHEMERALS', 'NOAUTH', 'THROTTLEDOP'] as const;

type Json = Readonly<Record<string, unknown>>;

/** Returns the limits for the page's writes. */
export async function readLimits(signal: AbortSignal): Promise<Limits> {
  const info = await call<Limits>('GetServerInfo', {}, { signal });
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
      const method = type.replace(/./, (letter) => letter.toUpperCase());
      const response = await callInOrder<Json & { readonly zxid?: string }>(method, toJson(fields), isWrite ? undefined : signal);
      return { ...answer, zxid: Number(response.zxid ?? 0), result: isWrite ? null : resultOf(type, response) };
    } catch (error) {
      const name = answeredErrors.find((each) => error instanceof CallError && error.reason === each);
      if (name === undefined) throw error;
      return { ...answer, code: ErrorCode[name] };
    }
  };
  const readAt = async (path: string, zxid: number): Promise<PastZnode[]> => {
    const znodes: Json[] = [];
    await readHistory<{ readonly znodes?: Json[] }>('ReadAt', { path, at: { zxid: String(zxid) }, depth: -1 }, signal, (response) => {
      znodes.push(...(response.znodes ?? []));
      return 'more';
    });
    return znodes.map((znode) => ({ path: znode['path'], ...contentOf(znode), acl: aclOf(znode) }) as PastZnode);
  };
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  return new Cluster({ limits, concurrency: requestsAtOnce, throttledMsMax, aclCache, execute, readAt, sleep });
}

function toJson(fields: object): Json {
  const convert = ([name, value]: [string, unknown]): [string, unknown] => {
    if (value instanceof Uint8Array) return [name, toBase64(value)];
    if (name === 'kind') return [name, `NODE_KIND_${(value as string).toUpperCase()}`];
    if (name === 'acl') return [name, (value as Acl[]).map((entry) => ({ ...entry, noRights: entry.rights === 0 }))];
    if (name === 'parts') return [name, (value as { type: string }[]).map(({ type, ...part }) => ({ [type]: toJson(part) }))];
    return [name, value];
  };
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([, value]) => value !== null)
      .map(convert),
  );
}

function resultOf(type: string, response: Json): OperationResult {
  const listOf = (name: string): Json[] => (response[name] ?? []) as Json[];
  const token = (response['nextPageToken'] ?? '') as string;
  const result = {
    type,
    ...contentOf(response),
    entries: listOf('entries').map((entry) => ({ name: entry['name'], ...contentOf(entry) })),
    acl: aclOf(response),
    identities: listOf('identities').map(identityOf),
    results: listOf('results').map(({ code = '', exists = null }) => ({
      code: exists !== null ? ErrorCode.OK : (ErrorCode as Json)[(code as string).replace('ERROR_CODE_', '')],
      result: exists === null ? null : resultOf('exists', exists as Json),
    })),
    ...(token !== '' && { nextPageToken: fromBase64(token) }),
  };
  return result as unknown as OperationResult;
}

function identityOf(value: unknown): Acl['identity'] {
  return { scheme: '', id: '', ...(value as Json) };
}

function aclOf({ acl = [] }: Json): readonly Acl[] {
  return (acl as Partial<Acl>[]).map(({ rights = 0, identity }) => ({ rights, identity: identityOf(identity) }));
}

function contentOf({ data = '', noData = false, stat = null }: Json): Json {
  const content = { data: fromBase64(data as string), noData };
  if (stat === null) return { ...content, stat };
  const { kind: name = 'NODE_KIND_PERSISTENT', ...numbers } = stat as Json;
  const kind = ['persistent', 'ephemeral', 'container', 'ttl'].find((each) => `NODE_KIND_${each.toUpperCase()}` === name) ?? 'unknown';
  return { ...content, stat: { kind, ...Object.fromEntries(statNumbers.map((field) => [field, Number(numbers[field] ?? 0)])) } };
}
