/** The esbuild options for the entry points of the npm packages, which run inside applications, their bundles and their tests. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const directory = fileURLToPath(new URL('.', import.meta.url));
const grpcJs = join(directory, 'grpc-js.cjs');

/**
 * An ES module bundle from esbuild has no `require`, which this package and grpc-js need for the modules of Node.js. The bundle falls back
 * to a global `require`, so one exists while they load.
 */
const banner = `"use strict";
var lacksRequire = false;
try {
  require("node:os");
} catch {
  lacksRequire = true;
  globalThis.require = process.getBuiltinModule;
}`;
const footer = 'if (lacksRequire) delete globalThis.require;';

/** @type {import('esbuild').BuildOptions} */
export const libraryOptions = {
  inject: [join(directory, 'real-timers.mjs')],
  banner: { js: banner },
  footer: { js: footer },
  plugins: [
    {
      name: 'grpc-js',
      setup: (plugin) =>
        plugin.onResolve({ filter: /^@grpc\/grpc-js$/ }, ({ importer }) => (importer === grpcJs ? null : { path: grpcJs })),
    },
  ],
};
