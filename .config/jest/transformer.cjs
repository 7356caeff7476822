/**
 * Compiles TypeScript with swc, and turns a module's exports into plain properties once it has loaded. swc emits a getter per export and
 * re-export, so every use of an imported name would cost several calls. Copying is safe because import cycles are forbidden.
 */
const { createTransformer } = require('@swc/jest');

const swc = createTransformer({
  jsc: { target: 'es2022', parser: { syntax: 'typescript' }, transform: { useDefineForClassFields: false } },
  module: { type: 'commonjs' },
  sourceMaps: true,
});
const copyExports = `\nmodule.exports = Object.defineProperty({ ...module.exports }, '__esModule', { value: true });`;

module.exports = {
  getCacheKey: (source, ...rest) => swc.getCacheKey(source + copyExports, ...rest),
  process(source, ...rest) {
    const { code, map } = swc.process(source, ...rest);
    return { code: /^export let /m.test(source) ? code : code + copyExports, map };
  },
};
