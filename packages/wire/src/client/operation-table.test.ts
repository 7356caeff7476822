import { join } from 'node:path';
import { loadSync } from 'protobufjs';
import { OperationField, operationSpecs, rpcNameOf } from './operation-field';

const proto = loadSync(join(__dirname, '../../../../proto/grove/v1/coordination.proto'));

test.each([
  ['Request', 'operation'],
  ['Answer', 'result'],
])('the table has exactly the operations and field numbers of %s.%s', (message, oneof) => {
  const fields = proto.lookupType(message).oneofs[oneof]?.fieldsArray ?? [];
  expect(OperationField).toEqual(Object.fromEntries(fields.map(({ name, id }) => [name, id])));
});

test.each(operationSpecs)('$type has the RPC and the fields that the protocol declares', ({ type, streamOnly, request, result }) => {
  const rpc = rpcNameOf(type);
  expect(rpc in proto.lookupService('CoordinationService').methods).toBe(streamOnly !== true);
  for (const [message, fields, unaryField] of [
    [`${rpc}Request`, request, 'CallOptions call = 15'],
    [`${rpc}Response`, result, 'int64 zxid = 15'],
  ] as const) {
    if (fields === undefined) continue;
    const declared = proto.lookupType(message).fieldsArray.map((field) => {
      const label = field.repeated ? 'repeated ' : field.options?.['proto3_optional'] === true ? 'optional ' : '';
      return `${label}${field.type} ${field.name} = ${field.id}`;
    });
    const listed = Object.entries(fields).map(([name, [id, kind]]) => `${kind === 'version' ? 'optional int32' : kind} ${name} = ${id}`);
    expect(streamOnly === true ? listed : [...listed, unaryField]).toEqual(declared);
  }
});
