import { countText } from '../count-text';
import { fromBase64 } from '../tree/bytes';
import { textOf } from '../tree/data-display';

/** What the data of an instance's znode says. Grove's recipe does not prescribe a format, so any data is accepted. */
export interface Registration {
  /** Empty if the data has no recognizable address. */
  readonly address: string;
  /** The remaining fields. Data that is not a JSON object is one field with an empty name. */
  readonly metadata: readonly (readonly [name: string, value: string])[];
  /** True if the data has the fields that Curator's ServiceDiscovery writes. */
  readonly isCurator: boolean;
}

const HOST_FIELDS = ['address', 'host', 'hostname', 'ip', 'url', 'uri', 'endpoint'];
/** Fields of Curator's format that repeat the znode's path and stat. */
const CURATOR_FIELDS = ['name', 'id', 'registrationTimeUTC', 'serviceType'];
const FIELDS_MAX = 12;
const CHARACTERS_MAX = 200;
/** Larger data is not decoded. It is the base64 length of 64 KiB. */
const ENCODED_MAX = 87_384;
const ADDRESS = /^(?:[a-z][a-z\d+.-]*:\/\/\S+|(?:[\w.-]+|\[[\da-f:.]+\]):\d{1,5})$/i;

/** Interprets the base64 data of an instance's znode. Never throws. */
export function registrationOf(data: string, length: number): Registration {
  const text = data.length > ENCODED_MAX ? null : (textOf(fromBase64(data))?.trim() ?? null);
  if (text === null) return { address: '', metadata: [['', `${countText(length, 'byte')} of data`]], isCurator: false };
  const fields = fieldsIn(text);
  if (fields === null) {
    const isAddress = ADDRESS.test(text);
    return { address: isAddress ? cut(text) : '', metadata: isAddress || text === '' ? [] : [['', cut(text)]], isCurator: false };
  }
  const isCurator = CURATOR_FIELDS.every((name) => fields.has(name));
  if (isCurator) for (const name of CURATOR_FIELDS) fields.delete(name);
  const address = takeAddress(fields);
  const rest = [...fields].filter(([, value]) => value !== null);
  const metadata = rest.slice(0, FIELDS_MAX).map(([name, value]) => [cut(name), cut(valueText(value))] as const);
  if (rest.length > FIELDS_MAX) metadata.push(['', `and ${countText(rest.length - FIELDS_MAX, 'more field')}`]);
  return { address, metadata, isCurator };
}

function fieldsIn(text: string): Map<string, unknown> | null {
  try {
    return text.startsWith('{') ? new Map(Object.entries(JSON.parse(text) as Record<string, unknown>)) : null;
  } catch {
    return null;
  }
}

/** Removes the host and port from `fields`, and returns them as an address. */
function takeAddress(fields: Map<string, unknown>): string {
  const hostField = HOST_FIELDS.find((name) => typeof fields.get(name) === 'string' && fields.get(name) !== '');
  if (hostField === undefined) return '';
  const host = cut(fields.get(hostField) as string);
  fields.delete(hostField);
  const portField = ['port', 'sslPort'].find((name) => /^\d{1,5}$/.test(valueText(fields.get(name) ?? null)));
  if (portField === undefined || ADDRESS.test(host)) return host;
  const port = valueText(fields.get(portField));
  fields.delete(portField);
  return `${host.includes(':') && !host.startsWith('[') ? `[${host}]` : host}:${port}`;
}

function valueText(value: unknown): string {
  // JSON.parse rounds large integers, and a wrong number must not look exact.
  const exact = (_: string, each: unknown): unknown =>
    typeof each === 'number' && Math.abs(each) > Number.MAX_SAFE_INTEGER ? `about ${each.toExponential(5)}` : each;
  try {
    const shown = exact('', value);
    return typeof shown === 'string' ? shown : JSON.stringify(shown, exact);
  } catch {
    return '(nested too deeply)';
  }
}

function cut(text: string): string {
  return text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX)}…` : text;
}
