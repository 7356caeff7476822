import { MissingObjectError, type ObjectStorage } from './object-storage';

/** Returns a storage that keeps its objects in `objects`. */
export function memoryStorage(objects = new Map<string, Uint8Array>()): ObjectStorage {
  return {
    urlOf: (key) => key,
    async *list(directory, after = '') {
      const names = [...objects.keys()].filter((key) => key.startsWith(directory)).map((key) => key.slice(directory.length));
      yield* await Promise.resolve(names.filter((name) => name > after).sort());
    },
    put: async (key, body) => {
      objects.set(key, body instanceof Uint8Array ? body : Buffer.concat(await Array.fromAsync(body)));
    },
    async *get(key) {
      const bytes = objects.get(key);
      if (bytes === undefined) throw new MissingObjectError(key);
      yield await Promise.resolve(bytes);
    },
    delete: (key) => Promise.resolve(void objects.delete(key)),
    close: () => undefined,
  };
}
