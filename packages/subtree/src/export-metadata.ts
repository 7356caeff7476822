import type { Acl } from '@grove/wire';
import { pathProblem } from './paths';
import type { Lifetime, Znode } from './znode';

/** The metadata file of an export. Its paths are relative to the exported znode. */

const formatVersion = 1;
/** The letters of the permission bits, lowest bit first, as in the CLI. */
const letters = ['r', 'w', 'c', 'd', 'a'];
const ttlMsMax = 2 ** 40 - 1;
const sequenceMax = 2 ** 31 - 1;

export interface ZnodeMetadata extends Pick<Znode, 'acl' | 'counter'> {
  /** The hash of the znode's file, by which a later `grove export` recognizes a file that it may replace. */
  readonly sha256?: string | undefined;
  readonly lifetime: Lifetime;
  readonly noData: boolean;
}

export interface Metadata {
  /** The path that was exported. The directory's name is not enough, because it avoids characters that file systems reject. */
  readonly root: string | undefined;
  /** By record path. */
  readonly znodes: ReadonlyMap<string, ZnodeMetadata>;
}

/** Returns JSON with one line per znode. Default values are omitted. */
export function formatMetadata(root: string, records: readonly (Znode & Pick<ZnodeMetadata, 'sha256'>)[]): string {
  const lines = records.map(({ path, data, lifetime, acl, counter: nextSequence = 0, sha256 }) => {
    const fields = {
      ...(lifetime?.kind !== 'persistent' && { kind: lifetime?.kind }),
      ...(lifetime?.kind === 'ttl' && { ttlMs: lifetime.ttlMs }),
      ...(data === null && { noData: true }),
      ...(nextSequence > 0 && { nextSequence }),
      acl: acl?.map(formatEntry),
      sha256,
    };
    return `    ${JSON.stringify(path || '/')}: ${JSON.stringify(fields)}`;
  });
  return `{\n  "version": ${formatVersion},\n  "root": ${JSON.stringify(root)},\n  "znodes": {\n${lines.join(',\n')}\n  }\n}\n`;
}

/** Unknown fields and wrong types are errors. */
export function parseMetadata(text: string, file: string): Metadata {
  let location = file;
  try {
    const { version, root, znodes } = fieldsOf(JSON.parse(text), ['version', 'root', 'znodes']);
    if (version !== formatVersion) throw new Error(`"version" must be ${formatVersion}; a higher version requires a newer grove`);
    if (root !== undefined && (typeof root !== 'string' || (root !== '/' && pathProblem(root) !== null)))
      throw new Error('"root" must be a znode path');
    const entries = new Map(
      Object.entries(fieldsOf(znodes)).map(([path, value]) => {
        location = `The entry "${path}" in ${file}`;
        const problem = path === '/' ? null : pathProblem(path);
        if (problem !== null) throw new Error(problem);
        return [path === '/' ? '' : path, parseZnode(value)];
      }),
    );
    return { root, znodes: entries };
  } catch (cause) {
    throw new Error(`${location} is invalid: ${cause instanceof Error ? cause.message : String(cause)}.`, { cause });
  }
}

function parseZnode(value: unknown): ZnodeMetadata {
  const {
    kind = 'persistent',
    ttlMs,
    noData = false,
    nextSequence = 0,
    acl,
    sha256,
  } = fieldsOf(value, ['kind', 'ttlMs', 'noData', 'nextSequence', 'acl', 'sha256']);
  if (sha256 !== undefined && typeof sha256 !== 'string') throw new Error('"sha256" must be a string');
  if (typeof kind !== 'string' || !['persistent', 'container', 'ttl'].includes(kind))
    throw new Error('"kind" must be "persistent", "container" or "ttl"');
  if (kind !== 'ttl' && ttlMs !== undefined) throw new Error('"ttlMs" requires the kind "ttl"');
  if (typeof noData !== 'boolean') throw new Error('"noData" must be true or false');
  if (acl !== undefined && (!Array.isArray(acl) || acl.length === 0)) throw new Error('"acl" must be a list with at least one entry');
  return {
    lifetime: { kind: kind as Lifetime['kind'], ttlMs: kind === 'ttl' ? integerOf('ttlMs', ttlMs, 1, ttlMsMax) : 0 },
    noData,
    counter: integerOf('nextSequence', nextSequence, 0, sequenceMax),
    acl: acl?.map(parseEntry),
    sha256,
  };
}

function formatEntry({ rights, identity: { scheme, id } }: Acl): string {
  return `${scheme}:${id}:${letters.filter((_, bit) => (rights & (1 << bit)) !== 0).join('')}`;
}

function parseEntry(value: unknown): Acl {
  const [, scheme, id = '', granted = ''] = (typeof value === 'string' ? /^([a-z0-9]+):(.*):([rwcda]*)$/s.exec(value) : null) ?? [];
  if (scheme === undefined) throw new Error('an ACL entry must have the form "SCHEME:ID:PERMISSIONS", such as "world:anyone:rwcda"');
  const rights = letters.reduce((sum, letter, bit) => (granted.includes(letter) ? sum | (1 << bit) : sum), 0);
  return { rights, identity: { scheme, id } };
}

function fieldsOf(value: unknown, known?: readonly string[]): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new Error('expected a JSON object');
  const unknown = Object.keys(value).find((name) => known?.includes(name) === false);
  if (unknown !== undefined) throw new Error(`unknown field "${unknown}"; the fields are ${known?.join(', ') ?? ''}`);
  return value as Record<string, unknown>;
}

function integerOf(name: string, value: unknown, min: number, max: number): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new Error(`"${name}" must be an integer from ${min} to ${max}`);
}
