import type { Body, PartResponse } from './codec';
import type { MultiPart, Operation } from './operation';
import type { Item } from './raw-session';

type Event = Extract<Item, { readonly kind: 'event' }>;

const NODE_DELETED = 2;
const NOAUTH = -102;
const BADARGUMENTS = -8;
const RUNTIMEINCONSISTENCY = -2;

/** The requests that produced a list of items (responses and events). */
export interface RequestContext {
  /** This session's requests, in order. */
  readonly requests: readonly Operation[];
  /** Whether the step closed any session. */
  readonly closes: boolean;
}

/**
 * Derives Grove's expected output from the requests and ZooKeeper's output. Each intended difference has a narrow rule here and an entry in
 * docs/reference/zookeeper-differences.md.
 */
export function expectedOf({ requests, closes }: RequestContext, reference: readonly Item[], subject: readonly Item[]): Item[] {
  const items =
    requests.at(-1)?.op === 'setWatches'
      ? expectedAfterSetWatches(requests, reference, subject)
      : closes
        ? expectedAfterSessionClose(reference, subject)
        : reference;
  let responseCount = 0;
  return items.map((item) => {
    if (item.kind !== 'answer') return item;
    const request = requests[responseCount++];
    const { error, body } = request === undefined ? item : badPathFirst(request, item.error, item.body);
    return { ...item, error, body };
  });
}

/**
 * After setWatches, Grove delivers events in change order with their zxids, reports a deletion once, and omits znodes that the client
 * cannot read. The test detects those znodes with getData requests that precede the setWatches. ZooKeeper uses zxid −1, follows the order
 * of the watch lists, reports a deletion once per list, and ignores ACLs.
 */
function expectedAfterSetWatches(requests: readonly Operation[], reference: readonly Item[], subject: readonly Item[]): readonly Item[] {
  const from = requests.length - 1;
  const hidden = requests.flatMap((request, at) => {
    const response = reference[at];
    return request.op === 'getData' && response?.kind === 'answer' && response.error === NOAUTH ? [request.path] : [];
  });
  const all = reference.slice(from).filter((item): item is Event => item.kind === 'event' && !hidden.includes(item.path));
  const left = all.filter((event, at) => event.type !== NODE_DELETED || all.findIndex((other) => nameOf(other) === nameOf(event)) === at);
  const right = subject.slice(from, from + left.length).filter((item): item is Event => item.kind === 'event');
  const rises = right.every((event, at) => at === 0 || event.zxid >= (right[at - 1]?.zxid ?? 0n));
  return [...reference.slice(0, from), ...(rises && sameEvents(left, right) ? right : left), ...reference.slice(-1)];
}

/**
 * When a session closes, both servers delete its ephemeral znodes in one transaction: Grove in creation order, and ZooKeeper in hash table
 * order. In Grove, the closed session has already lost its identities, so it receives no events for znodes that only those identities can
 * read.
 */
function expectedAfterSessionClose(reference: readonly Item[], subject: readonly Item[]): readonly Item[] {
  const [all, right] = [reference, subject].map((items) => items.filter((item): item is Event => item.kind === 'event'));
  if (all === undefined || right === undefined) return reference;
  const itself = reference.some((item) => item.kind === 'answer' && item.to === 'closeSession');
  const left = itself ? all.filter((event) => right.some((other) => nameOf(other) === nameOf(event))) : all;
  if (!sameEvents(left, right)) return reference;
  const inOrder = right.map((event) => left.find((other) => nameOf(other) === nameOf(event)) ?? event);
  return [...inOrder, ...reference.filter(({ kind }) => kind !== 'event')];
}

function sameEvents(left: readonly Event[], right: readonly Event[]): boolean {
  return JSON.stringify(left.map(nameOf).sort()) === JSON.stringify(right.map(nameOf).sort());
}

function nameOf({ type, state, path }: Event): string {
  return `${type} ${state} ${path}`;
}

/** Grove validates the path of a write first. ZooKeeper does most path validation after checking the parent and permissions. */
function badPathFirst(request: Operation, error: number, body: Body): { readonly error: number; readonly body: Body } {
  if (request.op === 'multi' && body.parts !== undefined) return { error, body: { ...body, parts: partsOf(request.parts, body.parts) } };
  return error !== 0 && isBad(request) ? { error: BADARGUMENTS, body } : { error, body };
}

function partsOf(requests: readonly MultiPart[], results: readonly PartResponse[]): readonly PartResponse[] {
  return results.map((result, at) => {
    const request = requests[at];
    const failed = result.error !== 0 && result.error !== RUNTIMEINCONSISTENCY;
    return failed && request !== undefined && isBad(request) ? { ...result, error: BADARGUMENTS } : result;
  });
}

function isBad(request: Operation): boolean {
  switch (request.op) {
    case 'create':
      // The sequence suffix is part of the path.
      return isBadPath(request.mode.endsWith('equential') ? `${request.path}1` : request.path);
    case 'delete':
    case 'setData':
    case 'setAcl':
    case 'check':
      return isBadPath(request.path);
    default:
      return false;
  }
}

function isBadPath(path: string): boolean {
  const [first, ...names] = path.split('/');
  if (path === '/') return false;
  return first !== '' || names.some((name) => name === '' || name === '.' || name === '..' || /[\u0000-\u001f]/.test(name));
}
