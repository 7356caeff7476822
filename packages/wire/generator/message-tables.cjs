'use strict';
/** Generates the field tables that src/client/message-codec.ts interprets, and the types of the decoded messages. */
const { Enum } = require('protobufjs');
const rules = require('./rules.cjs');

const scalars = {
  ...{ int32: 'number', sint32: 'number', int64: 'number', fixed32: 'number', sfixed64: 'bigint' },
  ...{ bool: 'boolean', string: 'string', bytes: 'Uint8Array' },
};

/** The number of the field that unary calls add to an operation's request and result. src/client/unary.ts reads and writes it. */
const UNARY_FIELD = 15;

const nameOf = (type) => type.fullName.replace('.grove.', '').replace('v1.', '');
const keyOf = ({ parent, name }) => `${nameOf(parent)}.${name}`;
const isIn = (list, field) => list.includes(keyOf(field)) || list.includes(`${nameOf(field.parent)}.*`);
const lookup = (root, name) => root.lookupType(`.grove.${name.replace(/\w+$/, 'v1.$&')}`);
const operationsOf = (root) => lookup(root, 'Request').oneofs.operation.fieldsArray;

/**
 * Returns the names of an enum's values by number, without value 0. CHANGE_TYPE_ACL_CHANGED becomes `aclChanged`, and
 * EVENT_TYPE_NODE_CREATED becomes `created`.
 */
function namesOf({ valuesById }) {
  const { 0: unspecified, ...named } = valuesById;
  const shorten = (name) =>
    name
      .slice(unspecified.indexOf('UNSPECIFIED'))
      .replace(/^NODE_/, '')
      .toLowerCase()
      .replace(/_(.)/g, (_, letter) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(named).map(([number, name]) => [number, shorten(name)]));
}

/** Returns the `ValueType` of a field and the TypeScript type of one value. */
function typesOf(field) {
  const { type, resolvedType } = field;
  if (isIn(rules.opaque, field)) return ['bytes', scalars.bytes];
  if (isIn(rules.versions, field)) return ['version', 'number'];
  if (isIn(rules.unsigned, field)) return ['uint64', 'number'];
  if (type in scalars) return [type === 'int64' && !isIn(rules.signed, field) ? 'uint64' : type, scalars[type]];
  if (resolvedType === null) throw new Error(`${field.fullName} has the unsupported type ${type}`);
  if (type in rules.handWritten && !isIn(rules.notHandWritten, field)) return [type, rules.handWritten[type]];
  if (!(resolvedType instanceof Enum)) return [{ message: nameOf(resolvedType) }, `Messages['${nameOf(resolvedType)}']`];
  if (!rules.namedEnums.includes(type)) return ['int32', 'number'];
  const names = namesOf(resolvedType);
  return [{ names: { 0: rules.unspecified[type], ...names } }, `'${Object.values(names).join("' | '")}'`];
}

function shapeOf(field) {
  if (field.map && field.keyType !== 'string') throw new Error(`${field.fullName} has the unsupported key type ${field.keyType}`);
  if (field.map) return 'map';
  if (field.repeated) return 'list';
  const isMessage = field.resolvedType !== null && !(field.resolvedType instanceof Enum);
  if (field.partOf !== null || isIn(rules.optional, field)) return 'nullable';
  return isMessage && !rules.neverNull.includes(field.type) && !isIn(rules.neverNull, field) ? 'nullable' : 'single';
}

/** Returns the table row (a `Field`) and the property declaration of a field. `origin` is the kind of message that contains the field. */
function describe(field, origin) {
  const [type, value] = typesOf(field);
  const row = { number: field.id, name: rules.renamed[keyOf(field)] ?? field.name, type, shape: shapeOf(field) };
  if (field.partOf?.oneof.length > 1) row.oneof = field.partOf.name;
  if (field.repeated) row.lengthMax = rules.listLengthMax[nameOf(field.parent)];
  if (field.repeated && isIn(rules.packed, field)) row.packed = true;
  if (isIn(rules.omittedIfZero, field)) row.omit = 'ifZero';
  if (isIn(rules.writeOnly, field)) row.omit = 'always';
  if (origin === 'method' || isIn(rules.lastOccurrenceOnly, field)) row.lastOnly = true;
  if (origin === 'request' && !row.omit && row.shape !== 'nullable' && type !== 'bool') row.required = true;
  const nullable = row.omit ? value : `${value} | null`;
  const declared = { single: value, nullable, list: `readonly (${value})[]`, map: `Record<string, ${value}>` }[row.shape];
  const comment = field.comment ? `/** ${field.comment.replaceAll('\n', ' ').replaceAll('*/', '* /')} */` : '';
  return { row, property: `    ${comment}\n    readonly ${row.name}${row.omit ? '?' : ''}: ${declared};\n` };
}

/** Returns the source of messages.ts. */
exports.messageTables = (root) => {
  const messages = new Map();
  const add = (name, origin, ancestors = []) => {
    if (ancestors.includes(name)) throw new Error(`${name} contains itself. List the field as opaque in rules.cjs.`);
    if (messages.has(name)) return;
    const fields = lookup(root, name)
      .fieldsArray.filter(({ id }) => id !== UNARY_FIELD || (origin !== 'request' && origin !== 'result'))
      .map((field) => describe(field, origin));
    messages.set(name, fields);
    for (const { row } of fields) if (row.type.message !== undefined) add(row.type.message, origin, [...ancestors, name]);
  };
  for (const method of rules.methods) for (const suffix of ['Request', 'Response']) add(method + suffix, 'method');
  for (const { type } of operationsOf(root)) add(type, 'request');
  add('Answer', 'result');
  for (const name of rules.messages) add(name, 'other');
  const lines = (format) => [...messages].map(([name, fields]) => `  '${name}': ${format(fields)},\n`).join('');
  return `import type { Field } from '../client/message-codec';

export interface Messages {
${lines((fields) => `{\n${fields.map(({ property }) => property).join('')}  }`)}}

export const tables: Record<keyof Messages, () => readonly Field[]> = {
${lines((fields) => `() => ${JSON.stringify(fields.map(({ row }) => row))}`)}};
`;
};

/** Returns the source of operations.ts, which has one `OperationSpec` of src/client/operation-table.ts for each operation. */
exports.operationRows = (root) => {
  const { methodsArray } = root.lookupService('CoordinationService');
  const rows = operationsOf(root).map(({ name, id, type, resolvedType }) => {
    const fields = resolvedType.fieldsArray.filter((field) => field.id !== UNARY_FIELD);
    const request = Object.fromEntries(fields.map((field) => [field.name, [field.id, field.type]]));
    const isUnary = methodsArray.some(({ requestType }) => requestType === type);
    return `  ${name}: ${JSON.stringify({ field: id, ...(!isUnary && { streamOnly: true }), request })},\n`;
  });
  return `export const operations = {\n${rows.join('')}} as const;\n`;
};
