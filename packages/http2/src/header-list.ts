import type { HeaderField, Headers } from './header-fields';

/** This field differs in every call. */
export const TIMEOUT_FIELD = 'grpc-timeout';
const COLON = 0x3a;

/** The fields of one header block. */
export interface HeaderList {
  readonly headers: Headers;
  /** True if a pseudo-header field is repeated or follows a regular field (RFC 9113, section 8.3). */
  readonly isMisordered: boolean;
  readonly pseudoFields: number;
}

interface IndexedList extends HeaderList {
  readonly headers: Map<string, string>;
  readonly fields: readonly HeaderField[];
}

/** The latest list without repeated names, from any connection. Consecutive calls usually differ only in their timeouts. */
let latest: IndexedList | null = null;

/** Indexes the fields by name. Returns the previous list, with the new timeout, if nothing else differs. */
export function headerListOf(fields: readonly HeaderField[]): HeaderList {
  if (latest !== null && tryReuse(latest, fields)) return latest;
  const list = indexed(fields);
  if (list.headers.size === fields.length) latest = list;
  return list;
}

function tryReuse(list: IndexedList, fields: readonly HeaderField[]): boolean {
  if (list.fields.length !== fields.length) return false;
  let timeout: string | null = null;
  for (let n = 0; n < fields.length; n += 1) {
    const field = fields[n];
    const known = list.fields[n];
    if (field === undefined || field.name !== known?.name) return false;
    if (field.name === TIMEOUT_FIELD) timeout = field.value;
    // Some clients never index the path. Other values are not compared, because they may be another client's credentials.
    else if (field !== known && (field.name !== ':path' || field.value !== known.value)) return false;
  }
  if (timeout !== null) list.headers.set(TIMEOUT_FIELD, timeout);
  return true;
}

function indexed(fields: readonly HeaderField[]): IndexedList {
  const headers = new Map<string, string>();
  let isMisordered = false;
  let pseudoFields = 0;
  for (const { name, value } of fields) {
    const before = headers.get(name);
    if (name.charCodeAt(0) === COLON) {
      if (before !== undefined || headers.size > pseudoFields) isMisordered = true;
      pseudoFields += 1;
    }
    headers.set(name, before === undefined ? value : `${before},${value}`);
  }
  return { headers, isMisordered, pseudoFields, fields };
}
