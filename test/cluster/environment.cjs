/**
 * The Jest environment of the projects that start replicas. After a file in which a test has failed, it ends what that file has left running.
 *
 * A test that fails or times out skips its own cleanup. Its clients would reconnect forever, and its servers would keep running, which
 * slows down the following files and keeps Jest from exiting. A file that passes is left alone, so that a leak in it is still reported.
 *
 * It also fails a file in which a replica of `startCluster` or `startReplica` exits by itself. `GroveCluster` checks its own replicas.
 */
'use strict';

const { subscribe, unsubscribe } = require('node:diagnostics_channel');
const { join } = require('node:path');
const TunedEnvironment = require('../../.config/jest/environment.cjs');

// Python compiles each module once, and keeps the bytecode out of the source directories.
delete process.env.PYTHONDONTWRITEBYTECODE;
process.env.PYTHONPYCACHEPREFIX = join(__dirname, '..', '..', '.grove', 'python-bytecode');

const FAILURE_EVENTS = new Set(['test_fn_failure', 'hook_failure', 'error']);
const REPORTED_CHARS_MAX = 4_000;

module.exports = class extends TunedEnvironment {
  #hasFailed = false;
  #children = new Set();
  #intervals = new Set();
  #exits = [];

  #onChild = ({ process: child }) => {
    this.#children.add(child);
    child.once('exit', () => this.#children.delete(child));
    child.once('spawn', () => child.spawnargs.includes('--form') && this.#watchReplica(child));
  };

  /** A replica that never becomes ready makes its start fail. */
  #watchReplica(child) {
    if (!child.connected) return;
    let isReady = false;
    const output = { stderr: '', stdout: '' };
    child.on('message', (message) => (isReady ||= message === 'ready'));
    for (const name of Object.keys(output))
      child[name].on('data', (text) => output[name].length < REPORTED_CHARS_MAX && (output[name] += text));
    child.once('close', (code, signal) => {
      if (!isReady || child.killed) return;
      const starts = Object.entries(output).map(([name, text]) => `Its ${name} starts with:\n${text.slice(0, REPORTED_CHARS_MAX)}`);
      this.#exits.push(new Error([`a replica exited unexpectedly (${signal ?? `exit code ${code}`}).`, ...starts].join('\n')));
    });
  }

  async setup() {
    await super.setup();
    // If the tests were started with `nohup`, `grove` would infer from this variable that it should ignore SIGHUP.
    delete this.global.process.env._;
    subscribe('child_process', this.#onChild);
    this.global.setInterval = (...args) => {
      const interval = setInterval(...args);
      this.#intervals.add(new WeakRef(interval));
      return interval;
    };
  }

  handleTestEvent({ name, test }, state) {
    if (FAILURE_EVENTS.has(name)) this.#hasFailed = true;
    if (name === 'test_fn_success' || name === 'test_fn_failure') test.errors.push(...this.#exits.splice(0));
    if (name === 'run_finish') state.unhandledErrors.push(...this.#exits.splice(0));
  }

  async teardown() {
    unsubscribe('child_process', this.#onChild);
    await super.teardown();
    if (!this.#hasFailed) return;
    // Every loop that retries or polls sets a timer, so it stops at its next step. Closing the clients instead would reject promises that
    // nothing awaits any more.
    const neverFire = () => setTimeout(() => undefined).unref();
    Object.assign(this.global, { setTimeout: neverFire, setInterval: neverFire, setImmediate: () => setImmediate(() => undefined) });
    for (const interval of this.#intervals) clearInterval(interval.deref());
    for (const child of this.#children) {
      child.stdin?.on('error', () => undefined);
      child.removeAllListeners().kill('SIGKILL');
    }
  }
};
