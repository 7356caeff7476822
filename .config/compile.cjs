// @ts-check
/** Compiles one module to CommonJS, for Jest and for register.cjs. This file has the interface of a Jest transformer. */
const { hash } = require('node:crypto');
const { readFileSync } = require('node:fs');
const { compilerOptions } = require('../tsconfig.json');

/**
 * Turns the exports into plain properties. esbuild emits a read-only getter per export and re-export, so a test could not replace an
 * export, and each use would cost several calls. Copying is safe because import cycles are forbidden. It is skipped for `export let`.
 */
const footer =
  "if (module.exports.__esModule) module.exports = Object.defineProperty({ ...module.exports }, '__esModule', { value: true });";
const settings = hash('md5', JSON.stringify([readFileSync(__filename, 'utf8'), compilerOptions, require('esbuild/package.json').version]));

/** @type {(source: string, file: string) => string} */
exports.getCacheKey = (source, file) => hash('md5', settings + file + source);

/** @type {(source: string, file: string) => { code: string, map: string }} */
exports.process = (source, file) =>
  require('esbuild').transformSync(source, {
    loader: 'ts',
    format: 'cjs',
    target: 'node26',
    supported: { 'dynamic-import': false },
    tsconfigRaw: { compilerOptions },
    footer: source.includes('\nexport let ') ? '' : footer,
    sourcefile: file,
    sourcemap: 'both',
    sourcesContent: false,
  });
