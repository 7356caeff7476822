import { forbiddenPathCharacter, PATH_CHARACTER_RULE } from '@grove/wire';
import { parseBoolean } from '@grove/platform/setting-text';
import { parseDuration } from '@grove/platform/duration';
import { badRequest, quoted } from './http-error';

export const NODES_PREFIX = '/v1/nodes';
const WAIT_MS_MAX = 10 * 60_000;

const listFormats = ['text', 'url', 'json'] as const;
export type ListFormat = (typeof listFormats)[number];

/** The znode and the options that the URL of a GET or HEAD request names. */
export interface ReadTarget {
  readonly path: string;
  readonly view: 'data' | 'children' | 'subtree';
  readonly format: ListFormat;
  readonly isStale: boolean;
  /** How long to wait for a change; 0 for no wait. */
  readonly waitMs: number;
}

type Query = ReadonlyMap<string, string>;

/** Returns true if a request target (a URL's path and query) belongs to this API. */
export function isNodesTarget(target: string): boolean {
  return target.startsWith(NODES_PREFIX) && ['', '/', '?'].includes(target.charAt(NODES_PREFIX.length));
}

/** @throws HttpError if the target is invalid */
export function parseReadTarget(target: string): ReadTarget {
  const [path, query] = split(target, ['children', 'recursive', 'format', 'wait', 'stale']);
  const isChildren = flagOf(query, 'children');
  const isRecursive = flagOf(query, 'recursive');
  if (isChildren && isRecursive) throw badRequest('?children and ?recursive cannot be combined; use one of them');
  const view = isChildren ? 'children' : isRecursive ? 'subtree' : 'data';
  if (view === 'data' && query.has('format')) throw badRequest('?format applies only to listings; add ?children or ?recursive');
  const format = listFormats.find((each) => each === (query.get('format') ?? 'text'));
  if (format === undefined) throw badRequest(`unknown format ${quoted(query.get('format') ?? '')}; use ${listFormats.join(', ')}`);
  return {
    // Only a listing accepts a trailing slash. Elsewhere it usually means that a script's variable was empty.
    path: decodePath(view === 'data' ? path : path.replace(/(?<=[^/])\/$/, '')),
    view,
    format,
    isStale: flagOf(query, 'stale'),
    waitMs: waitMsOf(query.get('wait')),
  };
}

/** Returns the znode path. @throws HttpError if the target is invalid */
export function parsePutTarget(target: string): string {
  return decodePath(split(target, [])[0]);
}

/** @throws HttpError if the target is invalid */
export function parseDeleteTarget(target: string): { readonly path: string; readonly isRecursive: boolean; readonly breakLocks: boolean } {
  const [path, query] = split(target, ['recursive', 'break_locks']);
  return { path: decodePath(path), isRecursive: flagOf(query, 'recursive'), breakLocks: flagOf(query, 'break_locks') };
}

function split(target: string, known: readonly string[]): [encodedPath: string, query: Query] {
  const mark = target.includes('?') ? target.indexOf('?') : target.length;
  const query = new Map<string, string>();
  for (const [name, value] of new URLSearchParams(target.slice(mark))) {
    if (!known.includes(name))
      throw badRequest(`unknown query parameter ${quoted(name)}; this method accepts ${known.length === 0 ? 'none' : known.join(', ')}`);
    if (query.has(name)) throw badRequest(`the query parameter ${name} is repeated; give it once`);
    query.set(name, value);
  }
  return [target.slice(NODES_PREFIX.length, mark), query];
}

function flagOf(query: Query, name: string): boolean {
  const value = query.get(name) ?? 'false';
  const isSet = value === '' || parseBoolean(value);
  if (isSet === null) throw badRequest(`invalid value ${quoted(value)} for ?${name}; use true, false or no value`);
  return isSet;
}

function waitMsOf(text: string | undefined): number {
  if (text === undefined) return 0;
  const waitMs = parseDuration(text);
  if (waitMs !== null && waitMs <= WAIT_MS_MAX) return waitMs;
  throw badRequest(`invalid duration ${quoted(text)} for ?wait; use a duration with units, such as 500ms, 30s or 1m30s, of at most 10m`);
}

/** Paths are never normalized, so that a proxy which authorizes by URL prefix and the replica agree on the znode. */
function decodePath(encoded: string): string {
  if (encoded === '' || encoded === '/') return '/';
  return `/${encoded.slice(1).split('/').map(decodeName).join('/')}`;
}

function decodeName(encoded: string): string {
  let name: string;
  try {
    // Header text has one character per byte. Escape raw bytes, so that they are validated as UTF-8 too.
    name = decodeURIComponent(encoded.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
  } catch {
    throw badRequest(`the name ${quoted(encoded)} is not percent-encoded UTF-8; write a literal % as %25`);
  }
  if (name === '') throw badRequest('the path has an empty name; remove the trailing or repeated slash');
  if (name === '.' || name === '..') throw badRequest(`the path contains '${name}'; use the absolute path`);
  if (name.includes('/')) throw badRequest('a name cannot contain a slash (%2F); separate names with an unencoded /');
  const character = forbiddenPathCharacter(name);
  if (character !== null) throw badRequest(`the name ${quoted(encoded)} contains ${character}; ${PATH_CHARACTER_RULE}`);
  return name;
}
