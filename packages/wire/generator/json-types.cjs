// @ts-check
'use strict';
/** Generates the types of the public messages in proto3 JSON, for the console's page. */
const { Enum, Service, Type } = require('protobufjs');

/**
 * Returns the property of a field in a response, which includes default values, or in a request, which may omit any field.
 * @param {import('protobufjs').Field} field
 * @param {boolean} isInput
 */
function propertyOf({ name, type, resolvedType, map, repeated, partOf }, isInput) {
  const isMessage = resolvedType instanceof Type;
  const int64 = isInput ? 'string | number' : 'string';
  const scalar = { bool: 'boolean', string: 'string', bytes: 'string' }[type] ?? (type.endsWith('64') ? int64 : 'number');
  const value = resolvedType === null ? scalar : resolvedType.name + (isMessage && isInput ? 'Input' : '');
  const declared = map ? `Readonly<Record<string, ${value}>>` : repeated ? `readonly (${value})[]` : value;
  if (isInput) return `  readonly ${name}?: ${declared} | undefined;\n`;
  return `  readonly ${name}${partOf !== null || (isMessage && !map && !repeated) ? '?' : ''}: ${declared};\n`;
}

/** @param {import('protobufjs').ReflectionObject} node */
function declarationOf(node) {
  if (node instanceof Enum) return `export type ${node.name} = '${Object.keys(node.values).join("' | '")}';\n`;
  if (node instanceof Type) {
    const body = (/** @type {boolean} */ isInput) => node.fieldsArray.map((field) => propertyOf(field, isInput)).join('');
    return `export interface ${node.name} {\n${body(false)}}\nexport interface ${node.name}Input {\n${body(true)}}\n`;
  }
  // The declarations of all services merge into one table.
  const rows = (node instanceof Service ? node.methodsArray : []).map(
    ({ name, requestType, responseType }) =>
      `  ${name}: { service: '${node.name}'; request: ${requestType}Input; response: ${responseType} };\n`,
  );
  return `export interface Methods {\n${rows.join('')}}\n`;
}

/**
 * Returns the source of json-types.ts.
 * @param {import('protobufjs').Root} root
 */
exports.jsonTypes = (root) => root.define('grove.v1').nestedArray.map(declarationOf).join('');
