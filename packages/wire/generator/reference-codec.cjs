'use strict';
/** Generates the codec that tests use as an independent reference: protobufjs, loaded with all of proto/. Product code does not use it. */
const { Enum, Service, Type } = require('protobufjs');

const scalars = { bool: 'boolean', string: 'string', bytes: 'Uint8Array' };

function propertyOf({ name, type, resolvedType, map, repeated }) {
  const value = resolvedType?.fullName.slice(1) ?? scalars[type] ?? 'number';
  return `${name}?: ${map ? `Record<string, ${value}>` : repeated ? `${value}[]` : value} | null;`;
}

const childrenOf = (namespace) => namespace.nestedArray.filter((child) => !(child instanceof Service));

function declarationOf(node) {
  const { name } = node;
  if (node instanceof Enum) return `enum ${name} { ${Object.entries(node.values).map((entry) => entry.join(' = '))} }`;
  if (!(node instanceof Type)) return `namespace ${name} {\n${childrenOf(node).map(declarationOf).join('\n')}\n}`;
  const methods = `encode(message: ${name}): { finish(): Uint8Array }; decode(bytes: Uint8Array): ${name};`;
  return `interface ${name} { ${node.fieldsArray.map(propertyOf).join(' ')} } const ${name}: { prototype: object; ${methods} };`;
}

function expressionOf(node) {
  if (node instanceof Enum) return JSON.stringify(node.values);
  if (node instanceof Type) return `root.lookupType('${node.fullName}').ctor`;
  return `{${childrenOf(node).map((child) => `\n${child.name}: ${expressionOf(child)}`)}}`;
}

/** Returns the source of grove.d.ts. */
exports.referenceTypes = (root) => `export ${declarationOf(root.lookup('grove'))}\n`;

/** Returns the source of grove.js. */
exports.referenceCodec = (root) => `const root = require('protobufjs').Root.fromJSON(${JSON.stringify(root)}).resolveAll();
exports.grove = ${expressionOf(root.lookup('grove'))};
`;
