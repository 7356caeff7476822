'use strict';
/** Generates the field tables that src/client/message-codec.ts interprets, and the types of the decoded messages. */
const { Enum } = require('protobufjs');
const rules = require('./rules.cjs');

const scalars = { int32: 'number', sint32: 'number', int64: 'number', bool: 'boolean', string: 'string', bytes: 'Uint8Array' };

const isIn = (list, { parent, name }) => list.includes(`${parent.name}.${name}`) || list.includes(`${parent.name}.*`);

/** Returns the names of an enum's values by number, without value 0. CHANGE_TYPE_ACL_CHANGED becomes `aclChanged`. */
function namesOf({ valuesById }) {
  const { 0: unspecified, ...named } = valuesById;
  const shorten = (name) =>
    name
      .slice(unspecified.indexOf('UNSPECIFIED'))
      .toLowerCase()
      .replace(/_(.)/g, (_, letter) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(named).map(([number, name]) => [number, shorten(name)]));
}

/** Returns the `ValueType` of a field and the TypeScript type of one value. */
function typesOf(field) {
  const { type, resolvedType } = field;
  if (isIn(rules.opaque, field)) return ['bytes', scalars.bytes];
  if (type in scalars) return [type === 'int64' && !isIn(rules.signed, field) ? 'uint64' : type, scalars[type]];
  if (resolvedType === null) throw new Error(`${field.fullName} has the unsupported type ${type}`);
  if (type in rules.handWritten && !isIn(rules.notHandWritten, field)) return [type, rules.handWritten[type]];
  if (!(resolvedType instanceof Enum)) return [{ message: type }, `Messages['${type}']`];
  if (!rules.namedEnums.includes(type)) return ['int32', 'number'];
  const names = namesOf(resolvedType);
  return [{ names }, `'${Object.values(names).join("' | '")}'`];
}

function shapeOf(field) {
  if (field.map && field.keyType !== 'string') throw new Error(`${field.fullName} has the unsupported key type ${field.keyType}`);
  if (field.map) return 'map';
  if (field.repeated) return 'list';
  const isMessage = field.resolvedType !== null && !(field.resolvedType instanceof Enum);
  return field.partOf !== null || (isMessage && !rules.neverNull.includes(field.type)) ? 'nullable' : 'single';
}

/** Returns the table row (a `Field`) and the property declaration of a field. */
function describe(field) {
  const [type, value] = typesOf(field);
  const row = { number: field.id, name: field.name, type, shape: shapeOf(field) };
  if (field.partOf?.oneof.length > 1) row.oneof = field.partOf.fieldsArray.map(({ id }) => id);
  if (field.repeated) row.lengthMax = rules.listLengthMax[field.parent.name];
  if (isIn(rules.omittedIfZero, field)) row.omit = 'ifZero';
  if (isIn(rules.writeOnly, field)) row.omit = 'always';
  const nullable = row.omit ? value : `${value} | null`;
  const declared = { single: value, nullable, list: `readonly (${value})[]`, map: `Record<string, ${value}>` }[row.shape];
  return { row, property: `readonly ${field.name}${row.omit ? '?' : ''}: ${declared}` };
}

/** Returns the source of messages.ts. */
exports.messageTables = (root) => {
  const messages = new Map();
  const add = (name, ancestors) => {
    if (ancestors.includes(name)) throw new Error(`${name} contains itself. List the field as opaque in rules.cjs.`);
    const fields = root.lookupType(`grove.v1.${name}`).fieldsArray.map(describe);
    messages.set(name, fields);
    for (const { row } of fields) if (row.type.message !== undefined) add(row.type.message, [...ancestors, name]);
  };
  for (const method of rules.methods) for (const suffix of ['Request', 'Response']) add(method + suffix, []);
  const lines = (format) => [...messages].map(([name, fields]) => `  ${name}: ${format(fields)},\n`).join('');
  return `import type { Field } from '../client/message-codec';

export interface Messages {
${lines((fields) => `{ ${fields.map(({ property }) => property).join('; ')} }`)}}

export const createTables = (): Record<keyof Messages, readonly Field[]> => ({
${lines((fields) => JSON.stringify(fields.map(({ row }) => row)))}});
`;
};
