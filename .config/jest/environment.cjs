/**
 * Jest's Node environment, with three of its costs removed.
 *
 * - The global object is an ordinary object. By default, every access to a global such as `Math` passes through an interceptor and a proxy.
 * - A worker compiles each module once, instead of once per test file.
 * - The tests of the pure packages share one sandbox per worker, with one instance of each package, so V8 optimizes that code only once.
 *   Every other test file has its own globals and its own module instances.
 */
const { readFileSync } = require('node:fs');
const { relative, sep } = require('node:path');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const { purePackages, pureLibraries } = require('../pure-code.cjs');

const pureSource = `packages/(${purePackages.join('|')})/src/`;
const pureTest = new RegExp(`^(${pureSource}|test/conformance/)`);
const sharedModule = new RegExp(`^(${pureSource}|node_modules/(${pureLibraries.join('|')}|@protobufjs)/)(?!.*[.]test[.]ts$)`);
/** These functions do not affect a module instance that already exists, or outlast the test file. */
const needsOwnSandbox = /\bjest\.(mock|doMock|isolateModules|resetModules|spyOn|useFakeTimers)\b/;
const pathOf = (file) => relative(`${__dirname}/../..`, file).replaceAll(sep, '/');

const { compileFunction, createContext } = vm;
const sandboxes = new WeakSet();
/** @type {Map<string, { source: string, script: vm.Script }>} */
const compiled = new Map();
/** @type {{ context: vm.Context, builtIns: Set<string | symbol>, exports: Map<vm.Script, unknown> } | undefined} */
let shared;

vm.compileFunction = (source, parameters, options) => {
  if (!sandboxes.has(options?.parsingContext) || source.startsWith('#!')) return compileFunction(source, parameters, options);
  const { filename, parsingContext } = options;
  if (compiled.get(filename)?.source !== source) {
    const script = new vm.Script(`(function (${parameters.join()}) {\n${source}\n})`, { filename, lineOffset: -1 });
    compiled.set(filename, { source, script });
  }
  const { script } = compiled.get(filename);
  if (parsingContext !== shared?.context || !sharedModule.test(pathOf(filename))) return script.runInContext(parsingContext);
  return function (module, ...rest) {
    if (shared.exports.has(script)) module.exports = shared.exports.get(script);
    else script.runInContext(parsingContext).call(this, module, ...rest);
    shared.exports.set(script, module.exports);
  };
};

/** Returns the shared sandbox, without the globals of the previous test file. */
function sharedSandbox() {
  const context = shared?.context ?? createContext(vm.constants.DONT_CONTEXTIFY);
  shared ??= { context, builtIns: new Set(Reflect.ownKeys(context)), exports: new Map() };
  for (const key of Reflect.ownKeys(context)) if (!shared.builtIns.has(key)) Reflect.deleteProperty(context, key);
  // Jest gives these properties new values for each file. They would become permanent unless they exist already.
  for (const name of ['now', 'read-file', 'write-file', 'exists-file']) context[Symbol.for(`jest-native-${name}`)] = undefined;
  return context;
}

module.exports = class extends TestEnvironment {
  constructor(config, context) {
    const isShared = pureTest.test(pathOf(context.testPath)) && !needsOwnSandbox.test(readFileSync(context.testPath, 'utf8'));
    vm.createContext = () => (isShared ? sharedSandbox() : createContext(vm.constants.DONT_CONTEXTIFY));
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    sandboxes.add(this.context);
  }
};
