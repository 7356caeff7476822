import { readFile } from 'node:fs/promises';
import { MultiError, type MultiPart, type MultiPartResult } from '@grove/typescript';
import { errorName } from '@grove/wire';
import { withClient } from '../../client/session';
import { formatAcl, parseAcl } from '../../input/acl-text';
import { checkIdentities } from '../../input/identity-mistakes';
import type { Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, jsonData } from '../../output/format';
import { parseJsonFile } from '../../input/json-file';
import { checkFields } from '../../input/multi-fields';

/** Parses the JSON input of `grove multi`. See `grove multi --help` for the format. */
export function parseMulti(value: unknown): MultiPart[] {
  if (!Array.isArray(value) || value.length === 0) throw usageError('the input must be a JSON array with at least one operation');
  return value.map((part: unknown, index) => parsePart(part, index + 1));
}

function parsePart(value: unknown, number: number): MultiPart {
  if (typeof value !== 'object' || value === null) throw usageError(`operation ${number} is not an object`);
  const part = value as Record<string, unknown>;
  checkFields(part, number);
  const text = (name: string): string => {
    const found = part[name] ?? '';
    if (typeof found !== 'string') throw usageError(`operation ${number}: "${name}" must be a string`);
    return found;
  };
  const path = checkPath(text('path'));
  const version = part['version'] ?? null;
  const checked = { path, version: version === -1 ? null : (version as number | null) };
  const data = Buffer.from(text('data'), part['encoding'] === 'base64' ? 'base64' : 'utf8');
  switch (part['op']) {
    case 'create':
      return { type: 'create', path, data, sequential: part['sequential'] === true, ...createFields(part, number) };
    case 'delete':
      return { type: 'delete', ...checked, ...(part['subtree'] === true && { subtree: true }) };
    case 'set':
      if (typeof part['data'] !== 'string') throw usageError(`operation ${number}: "data" is missing; to empty the znode, pass "data": ""`);
      return { type: 'setData', data, ...checked };
    case 'check':
      return { type: 'check', ...checked };
    case 'checkNotExists':
      return { type: 'checkNotExists', path };
    case 'get':
      return { type: 'getData', path };
    case 'ls':
      return { type: 'getChildren', path };
    case 'exists':
      return { type: 'exists', path };
    default:
      throw usageError(`operation ${number}: "op" must be create, delete, set, check, checkNotExists, get, ls or exists`);
  }
}

type CreateFields = Pick<Extract<MultiPart, { readonly type: 'create' }>, 'kind' | 'ttlMs' | 'acl' | 'parents'>;

function createFields(part: Readonly<Record<string, unknown>>, number: number): CreateFields {
  const { ttlMs, acl } = part;
  if (ttlMs !== undefined && !Number.isSafeInteger(ttlMs)) throw usageError(`operation ${number}: "ttlMs" must be an integer`);
  if (acl !== undefined && typeof acl !== 'string')
    throw usageError(`operation ${number}: "acl" must be a string of the form SCHEME:ID:RIGHTS,...`);
  const kinds = [
    part['ephemeral'] === true && 'ephemeral',
    part['container'] === true && 'container',
    ttlMs !== undefined && 'ttl',
  ] as const;
  const [kind, second] = kinds.filter((each) => each !== false);
  if (second !== undefined) throw usageError(`operation ${number}: only one of "ephemeral", "container" and "ttlMs" is allowed`);
  return {
    kind: kind ?? 'persistent',
    ...(ttlMs !== undefined && { ttlMs: ttlMs as number }),
    ...(acl !== undefined && { acl: parseAcl(acl) }),
    ...(part['parents'] === true && { parents: true }),
  };
}

/** Converts the result of one operation of a multi request for JSON output. */
function jsonResult({ code, result }: MultiPartResult): unknown {
  return { code, result: result?.type === 'getData' ? { ...result, ...jsonData(result.data) } : result };
}

function line({ result }: MultiPartResult): string {
  switch (result?.type) {
    case 'create':
      return result.path;
    case 'getData':
      return JSON.stringify(jsonData(result.data).data);
    case 'getChildren':
      return result.children.toSorted().join(' ');
    default:
      return 'ok';
  }
}

export async function multi(context: Context, file: string): Promise<void> {
  const bytes = file === '-' ? await context.terminal.readStdin() : await readFile(file);
  const parts = parseMulti(parseJsonFile(bytes, file === '-' ? 'standard input' : file));
  for (const part of parts) if (part.type === 'create') checkIdentities((part.acl ?? []).map(formatAcl).join());
  const hasEphemeral = parts.some((part) => part.type === 'create' && part.kind === 'ephemeral');
  const inSession = hasEphemeral ? context.withShellClient : withClient;
  if (inSession === undefined)
    throw usageError('ephemeral znodes would be deleted as soon as this command exits; use `grove shell` or `grove create -e`');
  try {
    const { results, zxid } = await inSession(context, (client) => client.multi(parts));
    if (context.output === 'json') context.terminal.out(json({ zxid, results: results.map(jsonResult) }));
    else for (const result of results) context.terminal.out(`${line(result)}\n`);
  } catch (error) {
    if (!(error instanceof MultiError)) throw error;
    const failing = error.results.findIndex((part) => errorName(part.code) === error.name);
    const outcome = `operation ${failing + 1} of ${parts.length} failed; nothing was changed`;
    const cause = error.detail === '' ? '' : ` (${error.detail})`;
    throw new CliError(`${error.name}: ${parts[failing]?.path ?? ''}: ${outcome}${cause}`);
  }
}
