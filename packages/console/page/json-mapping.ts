/** Converts between proto3 JSON and the types of `@grove/wire`, for the code that the page shares with the CLI. */
import type { BurstChange } from '@grove/diagnosis';
import { ErrorCode } from '@grove/subtree';
import type { Acl, Json } from '@grove/wire';
import { fromBase64, toBase64 } from './tree/bytes';

/** Converts the fields of an operation to those of its request. */
export function toJson(fields: object): object {
  const convert = ([name, value]: [string, unknown]): [string, unknown] => {
    if (value instanceof Uint8Array) return [name, toBase64(value)];
    if (name === 'kind') return [name, `NODE_KIND_${(value as string).toUpperCase()}`];
    if (name === 'acl') return [name, (value as Acl[]).map((entry) => ({ ...entry, noRights: entry.rights === 0 }))];
    if (name === 'parts') return [name, (value as { type: string }[]).map(({ type, ...part }) => ({ [type]: toJson(part) }))];
    return [name, value ?? undefined];
  };
  return Object.fromEntries(Object.entries(fields).map(convert));
}

/** Converts a message. JSON does not show whether a string is a 64-bit integer, bytes or an enum value, so the field's name decides. */
export function fromJson(value: unknown, name = ''): unknown {
  if (Array.isArray(value)) return value.map((each) => fromJson(each, name));
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([key, each]) => [key, fromJson(each, key)]);
    // A znode that the caller may not read has no stat.
    return { ...('data' in value && { stat: null }), ...Object.fromEntries(fields) };
  }
  // A value that the .proto files do not list arrives as a number.
  if (name === 'kind' && (typeof value === 'number' || value === 'NODE_KIND_UNSPECIFIED')) return 'unknown';
  if (typeof value !== 'string') return value;
  if (/(zxid|Ms|[sS]essionId)$|^(ready|delayed|active|dead|waiting)$/.test(name)) return Number(value);
  if (name === 'data' || name === 'dataPrefix') return fromBase64(value);
  if (name === 'nextPageToken') return value === '' ? undefined : fromBase64(value);
  if (!['code', 'kind', 'type', 'cause'].includes(name)) return value;
  // Removes the name of the enum: CHANGE_TYPE_ACL_CHANGED is `aclChanged`.
  const short = value.replace(/^[A-Z]+_[A-Z]+_/, '');
  if (name === 'code') return ErrorCode[short.replace('UNSPECIFIED', 'OK') as keyof typeof ErrorCode];
  return short.toLowerCase().replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}

export type AdaptedChange = BurstChange & { readonly source: Json.Change };

/** Converts a change, without its data, for the rule that recognizes recursive deletions. */
export function burstChangeOf(source: Json.Change): AdaptedChange {
  return { ...(fromJson({ ...source, before: { stat: source.before?.stat ?? null }, after: null }) as BurstChange), source };
}
