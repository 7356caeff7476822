import {
  createFileRegistry,
  fromBinary,
  fromJsonString,
  toBinary,
  toJson,
  type DescMethod,
  type FileRegistry,
  type JsonValue,
} from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { parentPort } from 'node:worker_threads';
import { validateValues } from './json/strict-values';
import { clientDescriptors } from './proto-files';
import { lowerThreadPriority } from './thread-priority';

/**
 * The conversion to perform: a JSON request to protobuf, a protobuf response to JSON, or an encoded google.rpc.Status to Connect's error
 * details.
 */
export type JsonTask = 'request' | 'response' | 'details';

export interface JsonConversionRequest {
  readonly id: number;
  readonly task: JsonTask;
  /** The method path, `/package.Service/Method`. */
  readonly path: string;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

export interface JsonConversionResult {
  readonly id: number;
  /** The converted message, or null if the conversion failed. */
  readonly bytes: Uint8Array<ArrayBuffer> | null;
  /** The error message, or empty on success. */
  readonly problem: string;
}

/** Nice value of this thread. Its priority is only slightly lower than the event loop's, because it also serves clients. */
const NICE = 5;
/** Maximum length of an error message, which may quote client input. */
const PROBLEM_LETTERS_MAX = 512;
/** Emit fields that have default values, so that scripts do not have to handle missing fields. */
const jsonOptions = { alwaysEmitImplicit: true };

class Converter {
  private readonly registry: FileRegistry;
  private readonly methods = new Map<string, DescMethod>();

  constructor() {
    this.registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, clientDescriptors()));
    for (const type of this.registry) {
      if (type.kind !== 'service' || !type.typeName.startsWith('grove.')) continue;
      for (const method of type.methods) this.methods.set(`/${type.typeName}/${method.name}`, method);
    }
  }

  /** Converts one message. On failure, throws an error whose message is suitable for the client. */
  convert({ task, path, bytes }: JsonConversionRequest): Uint8Array {
    if (task === 'details') return encoded(this.details(bytes));
    const method = this.methods.get(path);
    if (method === undefined) throw new Error(`${path} does not support JSON`);
    if (task === 'response') return encoded(toJson(method.output, fromBinary(method.output, bytes), jsonOptions));
    const { text, value } = parsed(bytes);
    // Use fromJsonString because, unlike fromJson, it rejects duplicate keys.
    const message = fromJsonString(method.input, text);
    validateValues(method.input, value);
    return toBinary(method.input, message);
  }

  /**
   * Returns a list of the valid field names or enum values, as text to append to a decoding error. Returns an empty string if no list
   * applies.
   */
  known(problem: string): string {
    const [, kind, name = ''] = /^cannot decode (enum|message) (\S+) from JSON: /.exec(problem) ?? [];
    const type = kind === undefined ? undefined : this.registry.get(name);
    if (type?.kind === 'enum') return `; valid values: ${type.values.map((value) => value.name).join(', ')}`;
    return type?.kind === 'message' ? `; valid fields: ${type.fields.map((field) => field.jsonName).join(', ')}` : '';
  }

  private details(status: Uint8Array): JsonValue {
    const type = this.registry.getMessage('google.rpc.Status');
    if (type === undefined) throw new Error('google.rpc.Status is not registered');
    const { details } = fromBinary(type, status) as unknown as { details: readonly { typeUrl: string; value: Uint8Array }[] };
    return details.map(({ typeUrl, value }) => {
      const name = typeUrl.slice(typeUrl.lastIndexOf('/') + 1);
      const text = value.toBase64({ omitPadding: true });
      const known = this.registry.getMessage(name);
      return { type: name, value: text, ...(known === undefined ? {} : { debug: toJson(known, fromBinary(known, value), jsonOptions) }) };
    });
  }
}

/** Parses a JSON request. An empty body is treated as `{}`. */
function parsed(bytes: Uint8Array): { readonly text: string; readonly value: JsonValue } {
  let text: string;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new Error('the request is not valid UTF-8');
  }
  if (text.trim() === '') return { text: '{}', value: {} };
  try {
    return { text, value: JSON.parse(text) as JsonValue };
  } catch (error) {
    throw new Error(`the request is not valid JSON: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

function encoded(value: JsonValue): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** Entry point of the worker thread that `json-thread.ts` starts. */
function runWorker(): void {
  if (parentPort === null) throw new Error('this file must run in a worker thread');
  const port = parentPort;
  const converter = new Converter();
  lowerThreadPriority(NICE);
  port.on('message', (question: JsonConversionRequest) => {
    let result: JsonConversionResult;
    try {
      // Copy the result into its own buffer, because transferring a view to another thread transfers the entire underlying buffer.
      result = { id: question.id, bytes: new Uint8Array(converter.convert(question)), problem: '' };
    } catch (error) {
      const problem = error instanceof Error ? error.message : String(error);
      result = { id: question.id, bytes: null, problem: problem.slice(0, PROBLEM_LETTERS_MAX) + converter.known(problem) };
    }
    port.postMessage(result, result.bytes === null ? [] : [result.bytes.buffer]);
  });
}

runWorker();
