// @ts-check
'use strict';
/** Generates a type, a reader and a writer for each message. DESIGN.md describes the decoded form. */
const rules = require('./rules.cjs');
const { valueOf } = require('./values.cjs');

/** @typedef {import('./schema.cjs').Field} Field @typedef {import('./schema.cjs').Message} Message @typedef {import('./schema.cjs').Oneof} Oneof */

/** @type {(comment: string) => string} */
const doc = (comment) => (comment === '' ? '' : `/** ${comment} */\n`);
/** @type {(message: Message) => Field[]} */
const decodedFields = ({ fields }) => fields.filter(({ key }) => !(key in rules.derived));
/** @type {(message: Message) => Oneof | undefined} A message that has only a oneof decodes as the member that is set, or as null. */
const soleOneof = ({ fields, oneofs }) => (fields.length === 0 ? oneofs[0] : undefined);
/** @type {(field: Field) => boolean} */
const isNullable = (field) => field.hasPresence && !field.isNeverNull && !field.isList && !field.isMap;

/** @type {(field: Field) => string} */
function typeOf(field) {
  const { type } = valueOf(field);
  if (field.isMap) return `Readonly<Record<string, ${type}>>`;
  return field.isList ? `readonly ${type}[]` : isNullable(field) && !field.isSparse ? `${type} | null` : type;
}

/** @type {(oneof: Oneof) => string} */
const unionOf = ({ isTagged, members }) =>
  members.map((member) => (isTagged ? member.target : `{ readonly ${member.name}: ${valueOf(member).type} }`)).join(' | ');

/** @type {(field: Field) => string} The comment says how an unset field looks in TypeScript, rather than in protobuf. */
function propertyOf(field) {
  const comment = field.isSparse
    ? field.comment.replace(/\bEmpty\b/g, 'Absent').replace(/(; |Always )empty\b/g, '$1absent')
    : field.comment.replace(/\bAbsent\b/g, 'Null');
  return `${doc(comment)}readonly ${field.name}${field.isSparse ? '?' : ''}: ${typeOf(field)};`;
}

/** @type {(field: Field) => boolean} The options of a call are part of a request's entry in `Messages`, but not of its named type. */
const isCall = ({ target }) => target === 'CallOptions';

/** @type {(message: Message) => string} */
function declaration(message) {
  const [head, sole] = [`${doc(message.comment)}export`, soleOneof(message)];
  if (sole !== undefined) return `${head} type ${message.typeName} = ${unionOf(sole)};`;
  const properties = [
    ...(message.tag === undefined ? [] : [`readonly type: '${message.tag}';`]),
    ...decodedFields(message)
      .filter((field) => !isCall(field))
      .map(propertyOf),
    ...message.oneofs.flatMap((oneof) =>
      oneof.isTagged
        ? `readonly ${oneof.name}: ${unionOf(oneof)} | null;`
        : oneof.members.map((each) => `readonly ${each.name}?: ${valueOf(each).type};`),
    ),
  ];
  return `${head} interface ${message.typeName} {\n${properties.join('\n')}\n}`;
}

/** @type {(field: Field, variable: string) => string} Returns the cases that read a field. A list is allocated for its first element. */
function casesOf(field, variable) {
  const { key, isDelimited, read, decoded } = valueOf(field);
  if (field.isMap) return `case ${field.number * 8 + 2}: (${variable} ??= []).push(r.message(read${entryOf(field).typeName})); break;`;
  if (!field.isList) return `case ${key}: ${variable} = ${read}; break;`;
  const push = `(${variable} ??= []).push(${decoded(read)}${field.kind === 'message' ? ' ?? r.fail()' : ''})`;
  const add = field.lengthMax === undefined ? `${push};` : `if (${push} > ${field.lengthMax}) ${variable}.pop();`;
  const packed = `case ${field.number * 8 + 2}: { const end = r.enter(); while (r.position < r.end) ${add} r.leave(end); break; }`;
  return `case ${key}: ${add} break;${isDelimited ? '' : `\n${packed}`}`;
}

/** @type {(oneof: Oneof, variable: string) => string[]} */
const oneofCases = ({ isTagged, members }, variable) =>
  members.map((member) => {
    const { key, read } = valueOf(member);
    return `case ${key}: ${variable} = ${isTagged ? read : `{ ${member.name}: ${read} }`}; break;`;
  });

/** @type {(field: Field) => { initial: string, isSet: string, value: string }} Describes the variable that holds a field while it is read. */
function variableOf(field) {
  const { zero, decoded } = valueOf(field);
  const v = `v${field.number}`;
  const initial = field.isList || field.isMap || field.hasPresence ? 'null' : (zero ?? '');
  /** @type {(absent: string) => string} */
  const or = (absent) => (field.isSparse ? v : `${v} ?? ${absent}`);
  const isSet = initial !== 'null' ? v : field.kind === 'bytes' && !field.hasPresence && !field.isList ? `${v}?.length` : `${v} !== null`;
  if (field.isMap) return { initial, isSet, value: `Object.fromEntries(${or('[]')})` };
  if (field.isList) return { initial, isSet, value: or('[]') };
  if (field.isVersion) return { initial, isSet: `${isSet} && ${v} !== -1`, value: field.isSparse ? v : `${v} === -1 ? null : ${v}` };
  // At the end of a message, a nested reader finds no fields.
  if (field.isNeverNull) return { initial, isSet, value: or(`read${field.target}(r)`) };
  return { initial, isSet, value: field.kind === 'bytes' && !field.hasPresence ? or('r.buffer.subarray(0, 0)') : decoded(v) };
}

/** @type {(message: Message) => string} */
function reader(message) {
  const fields = decodedFields(message).map((field) => ({ ...field, ...variableOf(field) }));
  const variables = [...fields.map(({ number, initial }) => `v${number} = ${initial}`), ...message.oneofs.map((_, at) => `o${at} = null`)];
  const cases = [
    ...fields.map((field) => casesOf(field, `v${field.number}`)),
    ...message.oneofs.flatMap((oneof, at) => oneofCases(oneof, `o${at}`)),
  ];
  const properties = [
    ...(message.tag === undefined ? [] : [`type: '${message.tag}'`]),
    ...fields.filter(({ isSparse }) => !isSparse).map(({ name, value }) => `${name}: ${value}`),
    ...message.oneofs.map(({ name, isTagged }, at) => (isTagged ? `${name}: o${at}` : `...o${at}`)),
  ];
  const sparse = fields.filter(({ isSparse }) => isSparse).map(({ isSet, name, value }) => `if (${isSet}) m.${name} = ${value};\n`);
  const result = soleOneof(message) ? 'return o0;' : `const m = { ${properties.join(', ')} };\n${sparse.join('')}return m;`;
  return `function read${message.typeName}(r) {
${variables.length === 0 ? '' : `let ${variables.join(', ')};`}
while (r.next()) switch (r.key) {\n${cases.join('\n')}\ndefault: r.skip(); }
${result}\n}`;
}

/** @type {(field: Field) => string} */
function writeStatement(field) {
  const { isDelimited, encoded, write } = valueOf(field);
  const value = rules.derived[field.key] ?? `m.${field.name}`;
  let statement = write(value, field.hasPresence);
  if (field.isMap)
    statement = `for (const e of Object.entries(${value})) w.messageField(${field.number}, e, write${entryOf(field).typeName});`;
  else if (field.isList && isDelimited) statement = `for (const e of ${value}) ${write('e', true)}`;
  else if (field.isList)
    statement = `w.packedField(${field.number}, ${field.kind === 'enum' ? `${value}.map((e) => ${encoded('e')})` : value});`;
  if (field.isRequired) return field.isVersion ? `if (${value} !== null) ${statement}` : statement;
  return field.key in rules.derived ? statement : `if (${value} != null) ${statement}`;
}

/** @type {(message: Message) => string} */
function writer(message) {
  const oneofs = message.oneofs.flatMap(({ name, isTagged, members }) => {
    if (!isTagged) return members.map(writeStatement);
    const value = soleOneof(message) ? 'm' : `m.${name}`;
    const cases = members.map((member) => `case '${member.name}': ${valueOf(member).write(value, true)} break;\n`);
    return `if (${value} != null) switch (${value}.type) {\n${cases.join('')}default: throw new RangeError('unknown type ' + ${value}.type); }`;
  });
  return `function write${message.typeName}(w, m) {\n${[...message.fields.map(writeStatement), ...oneofs].join('\n')}\n}`;
}

/** @type {(field: Field) => Message} A map is a list of these messages, whose properties are those of an `Object.entries` pair. */
function entryOf(field) {
  const value = { ...field, isMap: false, isSparse: false, isRequired: true, isNeverNull: field.kind === 'message', number: 2, name: '1' };
  const key = { ...value, kind: 'string', hasPresence: false, isNeverNull: false, number: 1, name: '0' };
  return { name: '', typeName: `${field.key.replace(/\W/g, '_')}Entry`, comment: '', fields: [key, value], oneofs: [] };
}

/** @type {(definition: import('./schema.cjs').NamedEnum) => string} */
function enumTables({ typeName, comment, values }) {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  const numbers = Object.fromEntries(entries.map(([number, value]) => [value, Number(number)]));
  const names = Array.from({ length: Math.max(...Object.keys(values).map(Number)) + 1 }, (_, number) =>
    String(JSON.stringify(values[number])),
  );
  return `${doc(comment)}export type ${typeName} = ${[...new Set(entries.map(([, value]) => JSON.stringify(value)))].join(' | ').replaceAll('"', "'")};
export const ${typeName}Number = ${JSON.stringify(numbers)} as const;
export const ${typeName}Names: readonly (${typeName} | undefined)[] = [${names.join(', ')}];`;
}

/** @param {import('./schema.cjs').Schema} schema Returns the source of messages.ts. */
exports.messagesSource = ({ messages, enums }) => {
  const entries = messages.flatMap(({ fields }) => fields.filter(({ isMap }) => isMap).map(entryOf));
  const functions = [...messages, ...entries].flatMap((message) => [reader(message), writer(message)]);
  return `// @ts-nocheck
import type { Codecs } from '../encoding/message';
${[...enums.map(enumTables), ...messages.map(declaration)].join('\n')}
export interface Messages {\n${messages.map(({ name, typeName, fields }) => `'${name}': ${[typeName, ...fields.filter(isCall).map((call) => `{ ${propertyOf(call)} }`)].join(' & ')};\n`).join('')}}
${functions.join('\n').replace(/\bm\.(\d)\b/g, 'm[$1]')}
export const codecs: Codecs = {\n${messages.map(({ name, typeName }) => `'${name}': { read: read${typeName}, write: write${typeName} },\n`).join('')}};
`;
};

exports.casesOf = casesOf;
exports.oneofCases = oneofCases;
exports.unionOf = unionOf;
