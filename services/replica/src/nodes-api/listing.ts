import { createHash } from 'node:crypto';
import type { CallOptions, SubtreeNode } from '@grove/wire';
import { HttpError, quoted } from './http-error';
import type { MethodCaller } from './method-caller';
import { dataEtag } from './preconditions';
import { PLAIN_TEXT, type Reply } from './reply';
import type { ListFormat, ReadTarget } from './request-target';

/** The number of entries to request per page. The server also limits the size of a page in bytes. */
const PAGE_SIZE = 10_000;

interface Page {
  readonly zxid: number;
  readonly nextPageToken: Uint8Array | undefined;
  /** Text that changes whenever this part of the listing changes. */
  fingerprint(): string;
  /** The entries in the requested format, without separators. */
  entries(): readonly string[];
}

/** Reads the page after `previous`, or the first page. */
type PageReader = (previous: Page | null, isForEtag: boolean) => Promise<Page>;

/**
 * Reads a listing with one or two pages in memory at a time.
 *
 * The ETag is a hash of the entries, so it is the same on every replica and unaffected by writes elsewhere. Headers precede the body, so
 * the pages after the first are read twice: for the ETag, and again for the body. The body can therefore be newer than its ETag, but never
 * older. The hash includes `pzxid` values, so that an ETag does not recur after a znode is created and deleted again.
 *
 * @throws HttpError if a page cannot be read
 */
export async function readListing(
  methods: MethodCaller,
  target: ReadTarget,
  consistency: Partial<CallOptions>,
): Promise<{ readonly zxid: number; readonly reply: Reply }> {
  const readPage = (target.view === 'children' ? childrenReader : subtreeReader)(methods, target, consistency);
  const first = await readPage(null, false);
  const hash = createHash('sha256');
  for await (const page of pagesFrom(first, readPage, true)) hash.update(page.fingerprint());
  const headers = {
    etag: `"${target.format}-${hash.digest('hex').slice(0, 32)}"`,
    'content-type': target.format === 'json' ? 'application/json' : PLAIN_TEXT,
  };
  const parts = encode(pagesFrom(first, readPage, false), target.format);
  if (first.nextPageToken !== undefined) return { zxid: first.zxid, reply: { status: 200, headers, body: parts } };
  const all: Uint8Array[] = [];
  for await (const part of parts) all.push(part);
  return { zxid: first.zxid, reply: { status: 200, headers, body: Buffer.concat(all) } };
}

async function* pagesFrom(first: Page, readPage: PageReader, isForEtag: boolean): AsyncGenerator<Page> {
  let page = first;
  yield page;
  while (page.nextPageToken !== undefined) {
    page = await readPage(page, isForEtag);
    yield page;
  }
}

/** A path cannot contain control characters, so a line is always one entry. */
async function* encode(pages: AsyncIterable<Page>, format: ListFormat): AsyncGenerator<Uint8Array> {
  let isEmpty = true;
  for await (const page of pages) {
    const entries = page.entries();
    if (entries.length === 0) continue;
    yield Buffer.from(format === 'json' ? `${isEmpty ? '[' : ','}\n${entries.join(',\n')}` : `${entries.join('\n')}\n`);
    isEmpty = false;
  }
  if (format === 'json') yield Buffer.from(isEmpty ? '[]\n' : '\n]\n');
}

/** Returns the paging fields and the call options for the page after `previous`. Only the first page needs to contact the leader. */
function pageRequest(
  previous: Page | null,
  consistency: Partial<CallOptions>,
): [paging: { pageSize: number; pageToken?: Uint8Array }, options: Partial<CallOptions>] {
  if (previous?.nextPageToken === undefined) return [{ pageSize: PAGE_SIZE }, consistency];
  return [
    { pageSize: PAGE_SIZE, pageToken: previous.nextPageToken },
    { ...consistency, linearizable: false, minZxid: previous.zxid },
  ];
}

function childrenReader(methods: MethodCaller, { path, format }: ReadTarget, consistency: Partial<CallOptions>): PageReader {
  return async (previous) => {
    const [paging, options] = pageRequest(previous, consistency);
    const { zxid, result } = await methods.call<'getChildren'>({ type: 'getChildren', path, watch: false, ...paging }, options);
    const { children, stat, nextPageToken } = result;
    return {
      zxid,
      nextPageToken,
      fingerprint: () => children.reduce((text, name) => `${text}${name}\n`, previous === null ? `${stat.pzxid}\n` : ''),
      entries: () => children.map((name) => (format === 'json' ? JSON.stringify(name) : lineOf(name, format))),
    };
  };
}

function subtreeReader(methods: MethodCaller, { path, format }: ReadTarget, consistency: Partial<CallOptions>): PageReader {
  return async (previous, isForEtag) => {
    const [paging, options] = pageRequest(previous, consistency);
    const withoutData = isForEtag || format !== 'json';
    const { zxid, result } = await methods.call<'getSubtree'>({ type: 'getSubtree', path, withoutData, ...paging }, options);
    const { nodes, nextPageToken } = result;
    if (previous === null && nodes.length === 0 && nextPageToken === undefined)
      throw new HttpError(404, 'NONODE', `NONODE: ${quoted(path)} does not exist`, zxid);
    return {
      zxid,
      nextPageToken,
      fingerprint: () => nodes.map((node) => `${node.stat?.mzxid ?? ''} ${node.stat?.pzxid ?? ''} ${node.path}\n`).join(''),
      entries: () => nodes.map((node) => (format === 'json' ? jsonOf(node) : lineOf(node.path, format))),
    };
  };
}

function lineOf(path: string, format: ListFormat): string {
  return format === 'url' ? encodeURIComponent(path).replaceAll('%2F', '/') : path;
}

function jsonOf({ path, data, stat }: SubtreeNode): string {
  if (stat === null) return JSON.stringify({ path, unreadable: true });
  return JSON.stringify({ path, data: data.toBase64(), etag: dataEtag(stat.mzxid), version: stat.version });
}
