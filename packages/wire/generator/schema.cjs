// @ts-check
'use strict';
/** Combines the definitions that protobufjs has parsed with rules.cjs. The other parts of the generator work on the result. */
const { Enum, Namespace, Service, Type } = require('protobufjs');
const rules = require('./rules.cjs');

/**
 * @typedef {import('protobufjs').ReflectionObject} Definition
 * @typedef {{ name: string, typeName: string, comment: string, values: Record<number, unknown> }} NamedEnum
 * @typedef {ReturnType<typeof describeField>} Field
 * @typedef {{ name: string, isTagged: boolean, members: Field[] }} Oneof
 * @typedef {{ name: string, typeName: string, comment: string, tag?: string, fields: Field[], oneofs: Oneof[] }} Message
 * @typedef {ReturnType<typeof schemaOf>} Schema
 */

/** The field in which a unary call adds its options to an operation, and the zxid to the result. */
const UNARY_FIELD = 15;

/** @type {(definition: Definition) => string} */
const nameOf = ({ fullName }) => fullName.replace(/^\.\w+\.|v1\./g, '');
/** @type {(definition: Definition) => string} */
const typeNameOf = (definition) => rules.typeNames[nameOf(definition)] ?? definition.name;
/** @type {(name: string) => string} */
const camelCase = (name) => name.toLowerCase().replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/** @type {(comment: string | null | undefined) => string} Returns a comment on one line, with the field names that TypeScript uses. */
const textOf = (comment) =>
  (comment ?? '')
    .replaceAll('\n', ' ')
    .replaceAll('*/', '* /')
    .replace(/`[a-z]+(_[a-z0-9]+)+`/g, camelCase);
/** @type {(definition: Definition) => string} */
const commentOf = (definition) => textOf(definition.comment).replace(new RegExp(`^${definition.name} `), `${typeNameOf(definition)} `);

/** @type {(parent: Namespace) => Definition[]} */
const definitionsIn = (parent) =>
  parent.nestedArray.flatMap((child) => [child, ...(child instanceof Namespace ? definitionsIn(child) : [])]);

/** @type {(definition: Enum) => NamedEnum} CHANGE_TYPE_ACL_CHANGED becomes `aclChanged`, and EVENT_TYPE_NODE_CREATED `created`. */
function describeEnum(definition) {
  const { 0: unspecified = '', ...named } = definition.valuesById;
  const start = Math.max(0, unspecified.indexOf('UNSPECIFIED'));
  const names = Object.entries(named).map(([number, name]) => [number, camelCase(name.slice(start).replace(/^NODE_/, ''))]);
  const values = { ...Object.fromEntries(names), ...rules.enumValues[nameOf(definition)] };
  const meanings = Object.entries(named).map(([number, name]) => `\n- \`${values[number]}\`: ${textOf(definition.comments[name])}`);
  return { name: nameOf(definition), typeName: typeNameOf(definition), comment: `${commentOf(definition)}\n${meanings.join('')}`, values };
}

/** @type {(definition: Enum) => string} */
const namesOf = (definition) => ` The values are \`${[...new Set(Object.values(describeEnum(definition).values))].join('`, `')}\`.`;

/**
 * @param {import('protobufjs').Field} field
 * @param {{ isOperation: boolean, isResult: boolean, isInput: boolean }} role What the field's message is used for.
 */
function describeField(field, { isOperation, isResult, isInput }) {
  const { id: number, resolvedType: target, parent } = field;
  const owner = nameOf(/** @type {Type} */ (parent));
  const key = `${owner}.${field.name}`;
  /** @type {(list: string[]) => boolean} */
  const isIn = (list) => [key, `${owner}.*`, `*.${field.name}`].some((name) => list.includes(name));
  const isRequired = isOperation ? isIn(rules.required) : rules.required.includes(key);
  const isNamedEnum = target instanceof Enum && !rules.numericEnums.includes(nameOf(target));
  let kind = target instanceof Type ? 'message' : isNamedEnum ? 'enum' : target === null ? field.type : 'int32';
  if (isIn(rules.opaque)) kind = 'bytes';
  if (kind === 'int64' && isInput && !isIn(rules.signed)) kind = 'uint64';
  return {
    key,
    number,
    kind,
    isRequired,
    name: rules.renamed[key] ?? field.name,
    /** The TypeScript name of a message or an enum. */
    target: target === null ? '' : typeNameOf(target),
    comment: `${isIn(rules.internal) ? '@internal ' : ''}${commentOf(field)}${isNamedEnum ? namesOf(target) : ''}`,
    isList: field.repeated,
    isMap: field.map,
    lengthMax: rules.listLengthMax[owner],
    isVersion: isIn(rules.versions),
    /** True if the zero value differs from absence. */
    hasPresence: field.partOf !== null || target instanceof Type || isIn(rules.optional),
    isNeverNull: rules.neverNull.includes(field.type) || isIn(rules.neverNull),
    /** True if the decoded message has no such property unless the field is set. */
    isSparse: isIn(rules.sparse) || (isOperation && !isRequired) || (isResult && number === UNARY_FIELD),
  };
}

/** @type {(type: Type, ancestors?: Type[]) => Type[]} Returns a message and those that its reader decodes. */
function withNested(type, ancestors = []) {
  if (ancestors.includes(type)) throw new Error(`${nameOf(type)} contains itself. List the field as opaque in rules.cjs.`);
  const nested = type.fieldsArray
    .filter(({ name }) => !rules.opaque.includes(`${nameOf(type)}.${name}`))
    .map((field) => field.resolvedType);
  return [type, ...nested.flatMap((each) => (each instanceof Type ? withNested(each, [...ancestors, type]) : []))];
}

/** @param {import('protobufjs').Root} root */
function schemaOf(root) {
  const definitions = definitionsIn(root);
  const types = definitions.filter((each) => each instanceof Type);
  const services = definitions.filter((each) => each instanceof Service).filter(({ fullName }) => fullName.startsWith('.grove.v1.'));
  /** @type {(...names: string[]) => unknown[]} */
  const membersOf = (...names) =>
    names.flatMap((name) => root.lookupType(`.grove.v1.${name}`).fieldsArray.flatMap((field) => (field.partOf ? field.resolvedType : [])));
  const [operations, results] = [membersOf('Request', 'MultiPart'), membersOf('Answer')];
  const requests = services.flatMap(({ methodsArray }) => methodsArray.map((method) => /** @type {Type} */ (method.resolvedRequestType)));
  const inputs = [...requests, ...types.filter(({ fullName }) => fullName.startsWith('.grove.peer.'))].flatMap((type) => withNested(type));

  /** @type {Message[]} */
  const messages = types.map((type) => {
    const role = { isOperation: operations.includes(type), isResult: results.includes(type), isInput: inputs.includes(type) };
    // protobufjs also puts each `optional` field into a oneof of its own.
    const oneofs = type.oneofsArray.filter(({ oneof }) => oneof.length > 1);
    return {
      name: nameOf(type),
      typeName: typeNameOf(type),
      comment: commentOf(type),
      fields: type.fieldsArray.filter(({ partOf }) => !oneofs.some((oneof) => oneof === partOf)).map((field) => describeField(field, role)),
      oneofs: oneofs.map(({ name, fieldsArray }) => ({
        name,
        isTagged: false,
        members: fieldsArray.map((field) => describeField(field, role)),
      })),
    };
  });
  const byType = new Map(messages.map((message) => [message.typeName, message]));
  if (byType.size < messages.length) throw new Error('Two messages have the same name. Add one of them to typeNames in rules.cjs.');
  /** @type {(field: Field) => Message} */
  const targetOf = ({ target }) => /** @type {Message} */ (byType.get(target));

  // If all members of a oneof are messages, each gets a `type` property with the member's name, and the oneof decodes as their union.
  for (const oneof of messages.flatMap(({ oneofs }) => oneofs)) {
    oneof.isTagged = oneof.members.every(
      (member) => member.kind === 'message' && !targetOf(member).fields.some(({ name }) => name === 'type'),
    );
    for (const member of oneof.isTagged ? oneof.members : []) {
      if ((targetOf(member).tag ??= member.name) !== member.name) throw new Error(`${member.target} has different names in two oneofs.`);
    }
  }
  const enums = definitions.filter((each) => each instanceof Enum).filter((each) => !rules.numericEnums.includes(nameOf(each)));
  /** @type {(name: string) => Message} */
  const message = (name) => /** @type {Message} */ (messages.find((each) => each.name === name));
  /** @type {(name: string) => Field[]} */
  const oneofOf = (name) => message(name).oneofs[0]?.members ?? [];
  return { messages, services, enums: enums.map(describeEnum), message, oneofOf, targetOf };
}

exports.schemaOf = schemaOf;
