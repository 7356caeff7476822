import { existsSync, mkdirSync } from 'node:fs';
import { ConsoleError, startConsole } from '@grove/console';
import { addressesOf, defaultBasePort, firstPortInUse, replicaNumbers } from './addresses';
import type { ClusterSecurity } from './cluster-security';
import { readClusterLayout, deleteClusterData, securityDir, writeClusterLayout } from './data-directory';
import { SupervisedReplica } from './supervised-replica';
import { replicaProgram } from './replica-program';
import { StartError } from './start-error';
import { readStartOptions, startUsage, UsageError, type StartOptions } from './start-options';

/**
 * Signals that arrive within this interval count as one signal. A single Ctrl-C can be delivered twice: once by the terminal and once by
 * npm.
 */
const secondSignalAfterMs = 700;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The command's output streams. */
export interface StartTerminal {
  /** Writes to standard output. */
  out(text: string): void;
  /** Writes a line to standard error. */
  note(line: string): void;
  /** Resolves after the reader has accepted everything written so far. */
  readonly drained?: () => Promise<void>;
  /** Whether to use colors. */
  readonly isInteractive: boolean;
}

/** Describes how the command was invoked. */
export interface StartInvocation {
  /** The command name shown in the usage line. */
  readonly command: string;
  /** Help lines for the caller's additional options. */
  readonly moreOptions?: string;
  /** Base directory for a relative `--data`. */
  readonly directory: string;
  /** Creates or loads the certificates and the password of `--secure` in the given directory. */
  readonly prepareSecurity: (directory: string) => Promise<ClusterSecurity>;
}

/**
 * Runs a local cluster until a signal stops it. Returns the exit code: 0 after a normal shutdown, 1 on failure, and 2 for invalid options
 * or settings.
 */
export async function startAtTerminal(args: readonly string[], call: StartInvocation, terminal: StartTerminal): Promise<number> {
  try {
    const options = readStartOptions(args, call.directory);
    if (options.help) {
      terminal.out(startUsage(call.command, call.moreOptions));
      return 0;
    }
    replicaProgram();
    await checkPorts(options);
    explainFileErrors(options.dataDir, () => prepareDataDirectory(options));
    const security = options.secure ? await call.prepareSecurity(securityDir(options.dataDir)) : null;
    return await supervise(options, security, terminal);
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    terminal.note(`grove: ${error.message}`);
    return error instanceof UsageError ? 2 : 1;
  }
}

/** Returns true if the replicas leave their ZooKeeper ports to a running ZooKeeper until its state has been migrated. */
function awaitsMigration(): boolean {
  return /^\W*(true|yes|on|1)\W*$/i.test(process.env['GROVE_ZOOKEEPER_AWAIT_MIGRATION'] ?? '');
}

async function checkPorts(options: StartOptions): Promise<void> {
  const taken = await firstPortInUse(options, options.zooKeeper && !awaitsMigration());
  if (taken === null) return;
  const advice =
    taken.use === 'zooKeeper'
      ? 'if ZooKeeper is running on this machine, use --no-zookeeper, or choose other ports with --base-port.'
      : 'if Grove is already running, stop it, or choose other ports with --base-port.';
  throw new StartError(`port ${taken.port} is in use: ${advice}`);
}

function explainFileErrors(dataDir: string, action: () => void): void {
  try {
    action();
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    const remedy = code === 'EACCES' || code === 'EPERM' ? 'make this user its owner with `chown -R`, or set' : 'set';
    throw new StartError(`cannot use ${dataDir} as the data directory (${message}): ${remedy} --data to a writable directory.`);
  }
}

/**
 * Prepares the data directory. Throws if it holds a cluster with a different number of replicas or a different base port. Neither can be
 * changed here, because the members and their addresses are stored in the data.
 */
function prepareDataDirectory(options: StartOptions): void {
  const { dataDir, replicas, basePort, fresh, secure } = options;
  if (fresh) deleteClusterData(dataDir);
  const existing = readClusterLayout(dataDir);
  if (existing !== null && (existing.replicas !== replicas || existing.basePort !== basePort)) {
    throw new StartError(
      `${dataDir} contains a ${existing.replicas}-replica cluster with base port ${existing.basePort}: use --replicas ${existing.replicas} --base-port ${existing.basePort}, a different --data directory, or --fresh.`,
    );
  }
  if (existing !== null && existsSync(securityDir(dataDir)) !== secure) {
    const [kind, remedy] = secure ? ['without', 'omit'] : ['with', 'use'];
    throw new StartError(
      `${dataDir} contains a cluster that was created ${kind} --secure: ${remedy} that option, or use a different --data directory or --fresh.`,
    );
  }
  writeClusterLayout(dataDir, options);
  if (secure) mkdirSync(securityDir(dataDir), { recursive: true, mode: 0o700 });
}

function supervise(options: StartOptions, security: ClusterSecurity | null, terminal: StartTerminal): Promise<number> {
  const print = (line: string): void => terminal.out(`${line}\n`);
  return new Promise((end) => {
    let stoppedAt: number | null = null;
    let webConsole: ConsoleHandle | null = null;
    const stop = (exitCode: number): void => {
      const now = performance.now();
      if (stoppedAt !== null) {
        if (now - stoppedAt < secondSignalAfterMs) return;
        print('killing the replicas');
        for (const replica of replicas) void replica.stop('SIGKILL');
        end(1);
        return;
      }
      stoppedAt = now;
      print(`stopping ${options.replicas === 1 ? 'the replica' : 'all replicas'} (press Ctrl-C again to force)`);
      webConsole?.close();
      void Promise.all(replicas.map((replica) => replica.stop('SIGTERM'))).then(() => {
        print('stopped');
        end(exitCode);
      });
    };
    const setup = {
      shape: options,
      dataDir: options.dataDir,
      zooKeeper: options.zooKeeper,
      settings: { 'log-level': options.logLevel },
      environment: { ...process.env, ...security?.replicaEnvironment },
      lifeline: null,
      logDrained: terminal.drained,
    };
    const replicas = replicaNumbers(options).map(
      (number) => new SupervisedReplica(number, setup, print, terminal.isInteractive, () => stop(2)),
    );
    for (const signal of stopSignals) {
      process.on(signal, () => {
        // A closing terminal sends SIGHUP, which is not a request to force a shutdown that is in progress.
        if (signal !== 'SIGHUP' || stoppedAt === null) stop(0);
      });
    }
    for (const replica of replicas) replica.start();
    void Promise.all(replicas.map(({ ready }) => ready)).then(async () => {
      try {
        await security?.close(addressesOf(options, 'client'));
      } catch (error) {
        if (stoppedAt !== null) return;
        terminal.note(
          `grove: could not create the access policy (${(error as Error).message}): check the GROVE_* variables, and start again.`,
        );
        return stop(1);
      }
      webConsole = await tryStartConsole(options, security);
      if (stoppedAt === null) terminal.out(readyText(options, security, webConsole));
      else webConsole?.close();
    });
  });
}

/** The result of starting the web console. */
interface ConsoleHandle {
  /** The console's URL, or an error message if the console could not start. The cluster runs even if the console could not start. */
  readonly address: string;
  close(): void;
}

async function tryStartConsole(options: StartOptions, security: ClusterSecurity | null): Promise<ConsoleHandle | null> {
  if (options.consolePort === null) return null;
  try {
    const { url, close } = await startConsole({
      port: options.consolePort,
      endpoints: addressesOf(options, 'client'),
      ...security?.console,
    });
    return { address: url, close: () => void close() };
  } catch (error) {
    if (!(error instanceof ConsoleError)) throw error;
    return { address: `unavailable: ${error.message} (choose another port with --console-port)`, close: () => {} };
  }
}

function readyText(options: StartOptions, security: ClusterSecurity | null, webConsole: ConsoleHandle | null): string {
  const { replicas, basePort, dataDir, zooKeeper } = options;
  const endpoints = addressesOf(options, 'client').join(',');
  const http = addressesOf(options, 'http').map((address) => `http://${address}/status`);
  const zooKeeperUse = awaitsMigration()
    ? 'for ZooKeeper clients, after the migration'
    : `for ZooKeeper clients${security === null ? '' : ', with TLS'}`;
  const zooKeeperLine = zooKeeper ? `  zookeeper ${addressesOf(options, 'zooKeeper').join(',')} (${zooKeeperUse})\n` : '';
  const consoleLine = webConsole === null ? '' : `  console   ${webConsole.address}\n`;
  const where = basePort === defaultBasePort && replicas === 3 ? '' : `  export GROVE_ENDPOINTS=${endpoints}\n`;
  // Suggest npx only if npm started this process. Elsewhere, npx is missing or would download an unrelated package named grove.
  const grove = process.env['npm_execpath'] === undefined ? 'grove' : 'npx grove';
  return `
Grove is ready: endpoints ${endpoints}

${consoleLine}  data      ${dataDir}
  status    ${http.join(' ')}
${zooKeeperLine}
Try next, in another shell:

${where}${security?.clientExports ?? ''}  ${grove} create /hello world
  ${grove} get /hello
  ${grove} watch /hello
  ${grove} status

Ctrl-C stops ${replicas === 1 ? 'the replica' : 'all replicas'}.

`;
}
