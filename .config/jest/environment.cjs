/**
 * Jest's Node environment, with two of its costs removed. Each test file still has its own globals and its own module instances.
 *
 * - The global object is an ordinary object. By default, every access to a global such as `Math` passes through an interceptor and a proxy.
 * - A worker compiles each module once, instead of once per test file.
 */
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

const { compileFunction, createContext } = vm;
const sandboxes = new WeakSet();
/** @type {Map<string, { source: string, script: vm.Script }>} */
const compiled = new Map();

vm.compileFunction = (source, parameters, options) => {
  if (!sandboxes.has(options?.parsingContext) || source.startsWith('#!')) return compileFunction(source, parameters, options);
  const { filename, parsingContext } = options;
  if (compiled.get(filename)?.source !== source) {
    const script = new vm.Script(`(function (${parameters.join()}) {\n${source}\n})`, { filename, lineOffset: -1 });
    compiled.set(filename, { source, script });
  }
  return compiled.get(filename).script.runInContext(parsingContext);
};

module.exports = class extends TestEnvironment {
  constructor(...args) {
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(...args);
    } finally {
      vm.createContext = createContext;
    }
    sandboxes.add(this.context);
  }
};
