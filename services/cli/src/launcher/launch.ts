import { createRequire } from 'node:module';
import { sep } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { CodeCache, cacheFileFor } from './code-cache';

/** Modules that are slow to load, and that most commands import without using them. grpc-js alone takes longer than Node.js's start. */
const LOADED_ON_FIRST_USE = /^(@grpc\/grpc-js|node:(child_process|crypto|dns|https?|readline|tls))$/;

/** Modules that nearly every command uses. */
const LOADED_FIRST = ['node:fs/promises', 'node:os', 'node:timers/promises', 'node:tty'];

const nodeRequire = createRequire(__filename);

/** Runs the bundled CLI, whose chunks are in this file's directory. It replaces Node.js's module loader in order to use a code cache. */
export function launch(): void {
  // A changed flag invalidates the code cache of Node.js's own modules, which then take three times as long to load.
  for (const name of LOADED_FIRST) nodeRequire(name);
  // V8 aborts the process if a garbage collection within a fast API call invalidates the calling code.
  setFlagsFromString('--no-turbo-fast-api-calls');
  const cache = new CodeCache(cacheFileFor(__dirname, process.env), __dirname);
  const chunks = new Map<string, { exports: unknown }>();

  const load = (name: string): unknown => {
    if (LOADED_ON_FIRST_USE.test(name)) return lazyModule(() => nodeRequire(name) as object);
    if (!name.startsWith('./')) return nodeRequire(name);
    let chunk = chunks.get(name);
    if (chunk === undefined) {
      chunk = { exports: {} };
      chunks.set(name, chunk);
      const file = name.slice('./'.length);
      cache.compile(file)(chunk, chunk.exports, load, __dirname + sep + file, __dirname);
    }
    return chunk.exports;
  };

  // A command that fails has not compiled the functions that it usually needs.
  process.on('exit', (code) => code === 0 && cache.save());
  (load('./main.bundle.js') as { main(): void }).main();
}

/** Returns an object that has the exports of a module, but calls `load` only when it is first read. */
function lazyModule(load: () => object): object {
  let loaded: object | undefined;
  const module = (): object => (loaded ??= load());
  return new Proxy(
    {},
    {
      get: (_, name): unknown => Reflect.get(module(), name),
      has: (_, name) => name in module(),
      ownKeys: () => Reflect.ownKeys(module()),
      getOwnPropertyDescriptor: (_, name) => {
        const descriptor = Reflect.getOwnPropertyDescriptor(module(), name);
        // A proxy may report a property that its target lacks only as configurable.
        return descriptor && { ...descriptor, configurable: true };
      },
    },
  );
}
