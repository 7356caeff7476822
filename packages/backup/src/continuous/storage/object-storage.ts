export type ObjectBody = Uint8Array | AsyncIterable<Uint8Array>;

/** A directory or a bucket prefix. Keys are relative to it, with `/` as the separator. */
export interface ObjectStorage {
  /** Returns the path or URL of a key, for messages. */
  urlOf(key: string): string;
  /**
   * Yields the names directly in a directory in ascending order, starting after the name `after`. `directory` is empty or ends with a
   * slash. A missing directory is empty.
   */
  list(directory: string, after?: string): AsyncIterable<string>;
  /** Stores an object atomically and durably, replacing any object with that key. */
  put(key: string, body: ObjectBody): Promise<void>;
  /** Yields the content of an object. Throws a MissingObjectError if there is none. */
  get(key: string): AsyncIterable<Uint8Array>;
  /** Deletes an object if it exists. */
  delete(key: string): Promise<void>;
  close(): void;
}

/** The storage failed or refused a request. This says nothing about the objects in it. */
export class StorageError extends Error {
  /** `isRefusal` is true if the caller lacks the permission, or the key is not a directory. */
  constructor(
    message: string,
    readonly isRefusal = false,
  ) {
    super(message);
  }
}

/** A request made no progress. It cannot be canceled, and may still hold resources. */
export class StalledError extends StorageError {}

/** An object cannot be used. The message names it. */
export class ObjectError extends Error {
  constructor(url: string, fault: string) {
    super(`${url} ${fault}`);
  }
}

export class MissingObjectError extends ObjectError {
  constructor(url: string) {
    super(url, 'is missing');
  }
}

export class WrongIdentityError extends ObjectError {
  constructor(url: string) {
    super(url, 'is not encrypted to any of the given identities, or its header is corrupted');
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
