import { ByteWriter } from '@grove/wire';

/** Field type numbers from descriptor.proto. */
const Type = { int64: 3, int32: 5, string: 9, message: 11, bytes: 12, enum: 14 } as const;
const Label = { optional: 1, repeated: 3 } as const;

interface Field {
  readonly name: string;
  readonly type: keyof typeof Type;
  /** For a message or enum field, the fully qualified type name. */
  readonly of?: string;
  readonly isRepeated?: boolean;
}

interface Message {
  readonly name: string;
  /** The message's fields, ordered by field number and starting at field 1. */
  readonly fields: readonly Field[];
  readonly nested?: readonly Message[];
  readonly isMapEntry?: boolean;
  /** A nested enum, whose values are ordered by number and start at 0. */
  readonly enum?: { readonly name: string; readonly values: readonly string[] };
}

interface Method {
  readonly name: string;
  /** The names of messages in the file's package. */
  readonly request: string;
  readonly response: string;
  readonly isResponseStreamed?: boolean;
}

interface File {
  readonly name: string;
  readonly package: string;
  readonly imports?: readonly string[];
  readonly messages: readonly Message[];
  readonly service?: { readonly name: string; readonly methods: readonly Method[] };
}

const text = (name: string): Field => ({ name, type: 'string' });

/** Descriptors of the standard protobuf types that `call-failure.ts` puts in the `grpc-status-details-bin` trailer. */
const errorDetails: readonly File[] = [
  {
    name: 'google/protobuf/any.proto',
    package: 'google.protobuf',
    messages: [{ name: 'Any', fields: [text('type_url'), { name: 'value', type: 'bytes' }] }],
  },
  {
    name: 'google/protobuf/duration.proto',
    package: 'google.protobuf',
    messages: [
      {
        name: 'Duration',
        fields: [
          { name: 'seconds', type: 'int64' },
          { name: 'nanos', type: 'int32' },
        ],
      },
    ],
  },
  {
    name: 'google/rpc/status.proto',
    package: 'google.rpc',
    imports: ['google/protobuf/any.proto'],
    messages: [
      {
        name: 'Status',
        fields: [
          { name: 'code', type: 'int32' },
          text('message'),
          { name: 'details', type: 'message', of: 'google.protobuf.Any', isRepeated: true },
        ],
      },
    ],
  },
  {
    name: 'google/rpc/error_details.proto',
    package: 'google.rpc',
    imports: ['google/protobuf/duration.proto'],
    messages: [
      {
        name: 'ErrorInfo',
        fields: [
          text('reason'),
          text('domain'),
          { name: 'metadata', type: 'message', of: 'google.rpc.ErrorInfo.MetadataEntry', isRepeated: true },
        ],
        nested: [{ name: 'MetadataEntry', fields: [text('key'), text('value')], isMapEntry: true }],
      },
      { name: 'RetryInfo', fields: [{ name: 'retry_delay', type: 'message', of: 'google.protobuf.Duration' }] },
    ],
  },
];

/** The service that `health.ts` implements. */
const health: File = {
  name: 'grpc/health/v1/health.proto',
  package: 'grpc.health.v1',
  messages: [
    { name: 'HealthCheckRequest', fields: [text('service')] },
    {
      name: 'HealthCheckResponse',
      fields: [{ name: 'status', type: 'enum', of: 'grpc.health.v1.HealthCheckResponse.ServingStatus' }],
      enum: { name: 'ServingStatus', values: ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'] },
    },
    { name: 'HealthListRequest', fields: [] },
    {
      name: 'HealthListResponse',
      fields: [{ name: 'statuses', type: 'message', of: 'grpc.health.v1.HealthListResponse.StatusesEntry', isRepeated: true }],
      nested: [
        {
          name: 'StatusesEntry',
          fields: [text('key'), { name: 'value', type: 'message', of: 'grpc.health.v1.HealthCheckResponse' }],
          isMapEntry: true,
        },
      ],
    },
  ],
  service: {
    name: 'Health',
    methods: [
      { name: 'Check', request: 'HealthCheckRequest', response: 'HealthCheckResponse' },
      { name: 'List', request: 'HealthListRequest', response: 'HealthListResponse' },
      { name: 'Watch', request: 'HealthCheckRequest', response: 'HealthCheckResponse', isResponseStreamed: true },
    ],
  },
};

/** Returns the error detail types as encoded FileDescriptorProtos. Reflection serves them so that tools can decode errors. */
export function errorDetailFiles(): readonly Buffer[] {
  return errorDetails.map(encodeFile);
}

/** Returns the health service as an encoded FileDescriptorProto. */
export function healthFile(): Buffer {
  return encodeFile(health);
}

function encodeFile(file: File): Buffer {
  const writer = new ByteWriter();
  writer.stringField(1, file.name);
  writer.stringField(2, file.package);
  for (const name of file.imports ?? []) writer.stringField(3, name);
  for (const message of file.messages) writeMessage(writer, 4, message);
  if (file.service !== undefined) {
    const service = writer.beginMessage(6);
    writer.stringField(1, file.service.name);
    for (const { name, request, response, isResponseStreamed = false } of file.service.methods) {
      const method = writer.beginMessage(2);
      writer.stringField(1, name);
      writer.stringField(2, `.${file.package}.${request}`);
      writer.stringField(3, `.${file.package}.${response}`);
      writer.booleanField(6, isResponseStreamed);
      writer.endMessage(method);
    }
    writer.endMessage(service);
  }
  writer.stringField(12, 'proto3');
  return Buffer.from(writer.take());
}

function writeMessage(
  writer: ByteWriter,
  field: number,
  { name, fields, nested = [], isMapEntry = false, enum: nestedEnum }: Message,
): void {
  const start = writer.beginMessage(field);
  writer.stringField(1, name);
  fields.forEach((each, i) => writeField(writer, i + 1, each));
  for (const message of nested) writeMessage(writer, 3, message);
  if (nestedEnum !== undefined) {
    const declaration = writer.beginMessage(4);
    writer.stringField(1, nestedEnum.name);
    nestedEnum.values.forEach((valueName, number) => {
      const value = writer.beginMessage(2);
      writer.stringField(1, valueName);
      writer.presentIntegerField(2, number);
      writer.endMessage(value);
    });
    writer.endMessage(declaration);
  }
  if (isMapEntry) {
    const options = writer.beginMessage(7);
    writer.booleanField(7, true);
    writer.endMessage(options);
  }
  writer.endMessage(start);
}

function writeField(writer: ByteWriter, number: number, { name, type, of, isRepeated = false }: Field): void {
  const start = writer.beginMessage(2);
  writer.stringField(1, name);
  writer.integerField(3, number);
  writer.integerField(4, isRepeated ? Label.repeated : Label.optional);
  writer.integerField(5, Type[type]);
  if (of !== undefined) writer.stringField(6, `.${of}`);
  writer.stringField(
    10,
    name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
  );
  writer.endMessage(start);
}
