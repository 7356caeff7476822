// @ts-check
'use strict';

/** @param {import('./schema.cjs').Schema} schema Returns the source of tables.ts: the public methods, and the operations. */
exports.tablesSource = ({ services, oneofOf, targetOf }) => {
  const methods = services.flatMap(({ fullName, methodsArray }) =>
    methodsArray.map(({ name, responseStream = false }) => `${name}: ${JSON.stringify({ service: fullName.slice(1), responseStream })},\n`),
  );
  const unaryTypes = services.flatMap(({ methodsArray }) => methodsArray.map(({ requestType }) => requestType));
  const operations = oneofOf('Request').map((member) => {
    const hasPath = targetOf(member).fields.some(({ number, kind }) => number === 1 && kind === 'string');
    return `${member.name}: ${JSON.stringify({ field: member.number, hasPath, ...(!unaryTypes.includes(member.target) && { streamOnly: true }) })},\n`;
  });
  return `export const methods = {\n${methods.join('')}} as const;\nexport const operations = {\n${operations.join('')}} as const;\n`;
};
