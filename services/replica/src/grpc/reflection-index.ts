import { ByteReader, ByteWriter, GrpcStatus } from '@grove/wire';

/** Field numbers from descriptor.proto. Every kind of declaration has its name in field 1. */
const NAME = 1;
const FileField = { package: 2, dependency: 3 } as const;

type Kind = 'file' | 'message' | 'service' | 'leaf';
/** For each kind of declaration, the fields that hold its nested declarations, and their kinds. */
const nestedFields: Readonly<Record<Kind, Readonly<Record<number, Kind>>>> = {
  file: { 4: 'message', 5: 'leaf', 6: 'service' },
  message: { 2: 'leaf', 3: 'message', 4: 'leaf', 8: 'leaf' },
  service: { 2: 'leaf' },
  leaf: {},
};

/** Field numbers from reflection.proto, which are the same in v1 and v1alpha. */
const Request = { host: 1, fileByFilename: 3, fileContainingSymbol: 4, fileContainingExtension: 5, extensionNumbers: 6, listServices: 7 };
const Response = { host: 1, request: 2, files: 4, extensionNumbers: 5, services: 6, error: 7 } as const;

type Fields = readonly { readonly field: number; readonly bytes: Uint8Array }[];

/** Returns the length-delimited fields of a message, or null if the message is malformed. */
function decode(message: Uint8Array): Fields | null {
  const reader = new ByteReader(message);
  const fields = [];
  while (reader.next()) {
    if ((reader.key & 7) === 2) fields.push({ field: reader.key >>> 3, bytes: reader.bytes() });
    else reader.skip();
  }
  return reader.failed ? null : fields;
}

function decodeDescriptor(descriptor: Uint8Array): Fields {
  const fields = decode(descriptor);
  if (fields === null) throw new Error('the protocol descriptors are corrupted; reinstall Grove');
  return fields;
}

const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const textsOf = (fields: Fields, wanted: number): string[] => fields.flatMap(({ field, bytes }) => (field === wanted ? toText(bytes) : []));

/** Returns a message whose field `field` is repeated with these values. */
function repeated(field: number, values: readonly Uint8Array[]): Uint8Array {
  const writer = new ByteWriter(64);
  for (const value of values) writer.presentBytesField(field, value);
  return writer.take();
}

/**
 * Answers reflection requests with the descriptors that the protobuf compiler wrote. `@grpc/reflection` derives them from the .proto files
 * instead, and the result has invalid map fields, which grpcurl rejects.
 */
export class ReflectionIndex {
  private readonly files = new Map<string, { readonly descriptor: Uint8Array; readonly imports: readonly string[] }>();
  /** The name of the file that declares each fully qualified symbol. */
  private readonly symbols = new Map<string, string>();
  private readonly services: string[] = [];

  /** `set` is an encoded FileDescriptorSet. */
  constructor(set: Uint8Array) {
    for (const { bytes: descriptor } of decodeDescriptor(set)) {
      const fields = decodeDescriptor(descriptor);
      const name = textsOf(fields, NAME).join();
      this.files.set(name, { descriptor, imports: textsOf(fields, FileField.dependency) });
      this.addSymbols(name, textsOf(fields, FileField.package).join(), 'file', fields);
    }
  }

  /** Returns the encoded ServerReflectionResponse, or null if the encoded ServerReflectionRequest is malformed. */
  respond(request: Uint8Array): Uint8Array | null {
    const fields = decode(request);
    if (fields === null) return null;
    const question = fields.filter(({ field }) => field >= Request.fileByFilename && field <= Request.listServices).at(-1);
    const writer = new ByteWriter();
    writer.stringField(Response.host, textsOf(fields, Request.host).at(-1) ?? '');
    writer.presentBytesField(Response.request, request);
    writer.presentBytesField(...this.answer(question?.field, question === undefined ? '' : toText(question.bytes)));
    return writer.take();
  }

  private addSymbols(file: string, scope: string, kind: Kind, fields: Fields): void {
    for (const { field, bytes } of fields) {
      const nestedKind = nestedFields[kind][field];
      if (nestedKind === undefined) continue;
      const nested = decodeDescriptor(bytes);
      const symbol = `${scope}.${textsOf(nested, NAME).join()}`;
      this.symbols.set(symbol, file);
      if (nestedKind === 'service') this.services.push(symbol);
      this.addSymbols(file, symbol, nestedKind, nested);
    }
  }

  private answer(question: number | undefined, name: string): Answer {
    const file = this.symbols.get(name);
    switch (question) {
      case Request.listServices: {
        const services = this.services.map((service) => repeated(NAME, [Buffer.from(service)]));
        return [Response.services, repeated(1, services)];
      }
      case Request.fileByFilename:
        return this.files.has(name) ? this.withImports(name) : failure(GrpcStatus.NOT_FOUND, `Proto file not found: ${name}`);
      case Request.fileContainingSymbol:
        return file === undefined ? failure(GrpcStatus.NOT_FOUND, `Symbol not found: ${name}`) : this.withImports(file);
      case Request.extensionNumbers:
        if (file === undefined) return failure(GrpcStatus.NOT_FOUND, `Symbol not found: ${name}`);
        return [Response.extensionNumbers, repeated(NAME, [Buffer.from(name)])];
      case Request.fileContainingExtension:
        return failure(GrpcStatus.NOT_FOUND, 'the protocol has no extensions');
      default:
        return failure(GrpcStatus.UNIMPLEMENTED, 'unknown kind of reflection request');
    }
  }

  /** Returns the file first, followed by everything that it imports directly or indirectly. */
  private withImports(file: string): Answer {
    const names = new Set([file]);
    for (const name of names) for (const imported of this.files.get(name)?.imports ?? []) names.add(imported);
    const descriptors = [...names].flatMap((name) => this.files.get(name)?.descriptor ?? []);
    return [Response.files, repeated(1, descriptors)];
  }
}

/** A member of the oneof in ServerReflectionResponse. */
type Answer = [field: number, message: Uint8Array];

function failure(code: number, message: string): Answer {
  const writer = new ByteWriter();
  writer.integerField(1, code);
  writer.stringField(2, message);
  return [Response.error, writer.take()];
}
