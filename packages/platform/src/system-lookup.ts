import { spawn, type ChildProcess } from 'node:child_process';
import { ADDRCONFIG, getDefaultResultOrder, lookup, type LookupAddress } from 'node:dns';
import { createInterface } from 'node:readline';

/** The result of a lookup: IP addresses, or an error code such as ENOTFOUND. */
export type LookupResult = readonly string[] | string;

/** The options that `net.connect` uses. */
const options = { all: true, hints: process.platform === 'win32' ? 0 : ADDRCONFIG } as const;
/** libuv runs lookups on half of its threads, so 32 names can be slow at the same time. */
const HELPER_THREADS = 64;
const HELPER_IDLE_MS = 10_000;

/** Reads one name per line, and writes `[name, result]`. It ends with a signal, because `process.exit` would wait for its lookups. */
const helperScript = `
process.title = 'grove-lookup';
const dns = require('node:dns');
dns.setDefaultResultOrder(process.argv[1]);
require('node:readline').createInterface({ input: process.stdin })
  .on('line', (host) => dns.lookup(host, ${JSON.stringify(options)}, (error, found) =>
    console.log(JSON.stringify([host, error ? error.code : found.map(({ address }) => address)]))))
  .on('close', () => process.kill(process.pid, 'SIGKILL'));`;

let isIsolated = false;
let helper: HelperProcess | null = null;
/** Settles after the last lookup in this process of a name that is expected to fail slowly. */
let slowLookups: Promise<unknown> = Promise.resolve();

/**
 * Moves lookups to a helper process. `getaddrinfo` cannot be canceled, runs on at most two threads of the pool that also does file I/O, and
 * delays `process.exit` until it returns. Only programs call this function: a library cannot assume that `process.execPath` is Node.js.
 */
export function isolateLookups(): void {
  isIsolated = true;
}

/** Ends the helper and waits for it. An orphaned helper would remain a zombie in a container whose first process does not reap orphans. */
export async function endLookupHelper(): Promise<void> {
  await helper?.kill();
}

/** Asks the operating system's resolver. Never rejects. The caller must not look up one name twice at the same time. */
export async function systemLookup(host: string, isExpectedToHang: boolean): Promise<LookupResult> {
  if (isIsolated && host !== 'localhost') {
    if (helper?.isRunning !== true) helper = new HelperProcess();
    const result = await helper.lookUp(host);
    if (result !== null) return result;
  }
  if (!isExpectedToHang) return lookUpInProcess(host);
  // Such lookups take turns, which leaves the second thread to the other names.
  const result = slowLookups.then(() => lookUpInProcess(host));
  slowLookups = result;
  return result;
}

function lookUpInProcess(host: string): Promise<LookupResult> {
  return new Promise<LookupAddress[]>((resolve, reject) =>
    lookup(host, options, (error, found) => (error ? reject(error) : resolve(found))),
  ).then(
    (found) => found.map(({ address }) => address),
    (error: unknown) => (error as NodeJS.ErrnoException).code ?? String(error),
  );
}

/** A child process that looks up names. It exits when its input closes, which is after `HELPER_IDLE_MS` or when this process exits. */
class HelperProcess {
  isRunning = true;
  private readonly pending = new Map<string, (result: LookupResult | null) => void>();
  private child: ChildProcess | null = null;
  private readonly idleTimer = setTimeout(() => (this.pending.size === 0 ? this.stop() : this.idleTimer.refresh()), HELPER_IDLE_MS).unref();

  constructor() {
    try {
      // The helper is detached so that Ctrl-C reaches only its parent.
      const child = spawn(process.execPath, ['-e', helperScript, getDefaultResultOrder()], {
        env: { ...process.env, NODE_OPTIONS: '', UV_THREADPOOL_SIZE: String(HELPER_THREADS) },
        stdio: ['pipe', 'pipe', 'ignore'],
        detached: true,
        windowsHide: true,
      });
      // A signal may be meant for the whole service, whose exit a lookup in this process would then delay.
      child.on('error', () => this.stop()).on('close', (_code, signal) => this.stop(signal === null ? null : 'ECANCELED'));
      child.stdin.on('error', () => undefined);
      this.child = child;
      createInterface({ input: child.stdout }).on('line', (line) => this.onLine(line));
    } catch {
      this.stop();
    }
  }

  /** Resolves with null if the helper has failed. */
  lookUp(host: string): Promise<LookupResult | null> {
    if (!this.isRunning) return Promise.resolve(null);
    this.idleTimer.refresh();
    this.child?.stdin?.write(`${host}\n`);
    return new Promise((resolve) => this.pending.set(host, resolve));
  }

  async kill(): Promise<void> {
    const { child } = this;
    if (child?.kill('SIGKILL') === true) await new Promise((resolve) => child.once('exit', resolve));
  }

  private onLine(line: string): void {
    try {
      const [host, result] = JSON.parse(line) as [string, LookupResult];
      this.pending.get(host)?.(result);
      this.pending.delete(host);
    } catch {
      // A resolver library has written to the standard output.
      this.stop();
    }
  }

  private stop(result: LookupResult | null = null): void {
    this.isRunning = false;
    clearTimeout(this.idleTimer);
    this.child?.stdin?.end();
    for (const resolve of this.pending.values()) resolve(result);
    this.pending.clear();
  }
}
