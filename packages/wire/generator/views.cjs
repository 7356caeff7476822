// @ts-check
'use strict';
/** Generates views: reusable objects that hold a message's numbers, and the offsets of its other fields. DESIGN.md describes them. */
const { casesOf, oneofCases, unionOf } = require('./codecs.cjs');
const rules = require('./rules.cjs');
const { valueOf } = require('./values.cjs');

/**
 * @typedef {import('./schema.cjs').Field} Field @typedef {import('./schema.cjs').Message} Message @typedef {import('./schema.cjs').Schema} Schema
 * @typedef {{ properties: [name: string, type: string, initial: string][], cases: string[] }} Part
 */

/** @type {(name: string, ...suffixes: string[]) => Part['properties']} */
const counters = (name, ...suffixes) => suffixes.map((suffix) => [name + suffix, 'number', '0']);
/** @type {(name: string) => string} */
const readOffsets = (name) => `this.${name}Start = r.span(); this.${name}End = r.position;`;

/** @type {(field: Field, message: Message, isOperation: boolean) => Part} */
function fieldPart(field, message, isOperation) {
  const { key, type, zero = '', isDelimited, read } = valueOf(field);
  const name = rules.viewNames[field.key] ?? field.key.replace(/.*\./, '');
  if (rules.views[message.name]?.includes(name)) {
    const initial = field.kind === 'string' ? zero : 'null';
    const declared = `${field.kind === 'message' ? `M.${type}` : type}${field.isList ? '[]' : ''}${initial === 'null' ? ' | null' : ''}`;
    return { properties: [[name, declared, initial]], cases: [casesOf(field, `this.${name}`)] };
  }
  if (field.isList)
    return {
      properties: counters(name, 'Count', 'Key'),
      cases: [`case ${key}: this.${name}Count++; this.${name}Key = ${key}; r.skip(); break;`],
    };
  if (isDelimited) return { properties: counters(name, 'Start', 'End'), cases: [`case ${key}: ${readOffsets(name)} break;`] };
  let value = read;
  if (rules.strictViews.includes(message.name)) value = field.kind === 'bool' ? 'r.unsigned() !== 0' : 'r.integer()';
  // The tree gives an operation with a huge number the same error as one with any other invalid number.
  else if (isOperation && field.kind === 'int64') value = 'r.roundedInteger()';
  const initial = field.isVersion ? '-1' : field.hasPresence ? 'null' : zero;
  const declared = `${field.kind === 'bool' ? 'boolean' : 'number'}${initial === 'null' ? ' | null' : ''}`;
  return { properties: [[name, declared, initial]], cases: [`case ${key}: this.${name} = ${value}; break;`] };
}

/** @type {(oneof: import('./schema.cjs').Oneof, message: Message, schema: Schema) => Part} */
function oneofPart(oneof, message, schema) {
  const { name, members } = oneof;
  if (rules.views[message.name]?.includes(name))
    return { properties: [[name, `${unionOf(oneof).replace(/\w+/g, 'M.$&')} | null`, 'null']], cases: oneofCases(oneof, `this.${name}`) };
  // An operation is passed on with its tag.
  const offsets = name === 'operation' ? `this.${name}Start = r.keyStart; r.skip(); this.${name}End = r.position;` : readOffsets(name);
  const cases = members.map(
    (member) => `case ${valueOf(member).key}: this.${name}Field = ${fieldNumberOf(member, schema)}; ${offsets} break;`,
  );
  return { properties: counters(name, 'Field', 'Start', 'End'), cases };
}

/** @type {(member: Field, schema: Schema) => number} An operation or a result has the same number inside a multi as on its own. */
const fieldNumberOf = (member, { oneofOf }) => (oneofOf('Request').find(({ name }) => name === member.name) ?? member).number;

/** @type {(name: string, messages: Map<number, Message>, schema: Schema) => string} Several messages share a view if they have a field number each. */
function view(name, messages, schema) {
  const isShared = messages.size > 1;
  /** @type {Map<string, [type: string, initial: string]>} */
  const properties = new Map();
  const methods = [...messages].map(([number, message]) => {
    const parts = [
      ...message.fields.map((field) => fieldPart(field, message, name === 'Operation')),
      ...message.oneofs.map((oneof) => oneofPart(oneof, message, schema)),
    ];
    for (const [property, type, initial] of parts.flatMap((part) => part.properties)) {
      if ((properties.get(property)?.[1] ?? initial) !== initial) throw new Error(`${property} has different types in ${name}View.`);
      properties.set(property, [type, initial]);
    }
    const isKnown = rules.strictViews.includes(name)
      ? `if (${JSON.stringify(message.fields.map((field) => field.number))}.includes(r.key >>> 3)) r.fail(); else `
      : '';
    return `private read${number}(r) { while (r.next()) switch (r.key) {\n${parts.flatMap(({ cases }) => cases).join('\n')}\ndefault: ${isKnown}r.skip(); } }`;
  });
  const dispatch = [...messages.keys()].map((number) => `case ${number}: this.read${number}(r); break;`).join('\n');
  return `export class ${name}View {
${isShared ? 'field = 0;\nmessageStart = 0;\nmessageEnd = 0;' : ''}
${[...properties].map(([property, [type, initial]]) => `${property}: ${type} = ${initial};`).join('\n')}
read(r: ByteReader${isShared ? ', field: number' : ''}): this {
${[...properties].map(([property, [, initial]]) => `this.${property} = ${initial};`).join(' ')}
${isShared ? `this.field = field; this.messageStart = r.position; this.messageEnd = r.end;\nswitch (field) {\n${dispatch}\n}` : 'this.read0(r);'}
return this;\n}\n${methods.join('\n')}\n}`;
}

/** @param {Schema} schema Returns the source of views.ts. */
exports.viewsSource = (schema) => {
  const { message, oneofOf, targetOf } = schema;
  /** @type {(members: Field[]) => Map<number, Message>} */
  const byNumber = (members) => new Map(members.map((member) => [fieldNumberOf(member, schema), targetOf(member)]));
  const unaryTypes = schema.services.flatMap(({ methodsArray }) => methodsArray.map(({ requestType }) => requestType));
  // The tree executes `close`, but no other operation that only a stream has.
  const executed = oneofOf('Request').filter(({ name, target }) => unaryTypes.includes(target) || name === 'close');
  const views = [
    view('Operation', byNumber([...executed, ...oneofOf('MultiPart')]), schema),
    view('Result', byNumber(oneofOf('Answer')), schema),
    ...Object.keys(rules.views).map((name) => view(name, new Map([[0, message(name)]]), schema)),
  ].join('\n');
  const readers = schema.messages.filter(({ typeName }) => views.includes(`(read${typeName})`));
  /** @type {(name: string) => string} */
  const partFields = (name) => `[0, ${oneofOf(name).map((member) => fieldNumberOf(member, schema))}]`;
  return `// @ts-nocheck
import type { ByteReader } from '../encoding/byte-reader';
import { codecs } from './messages';
import type * as M from './messages';
${readers.map(({ name, typeName }) => `const read${typeName} = codecs['${name}'].read;`).join('\n')}
export const executedFields: readonly number[] = [${executed.map(({ number }) => number)}];
export const multiPartFields: readonly number[] = ${partFields('MultiPart')};
export const multiReadPartFields: readonly number[] = ${partFields('MultiReadPart')};
export const ItemField = { ${oneofOf('Item').map(({ name, number }) => `${name}: ${number}`)} } as const;
${views}
`;
};
