import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { TestServer, type TestServerOptions } from '@grove/replica/testing/test-server.testkit';
import { run } from './program';
import type { Terminal } from './output/terminal';

/** The exit code and output of a command. */
export interface RunResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions {
  /** The input to pipe to the command. If omitted, stdin behaves like a terminal or /dev/null. */
  readonly stdin?: string | Uint8Array;
  readonly endpoints?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly interrupted?: Promise<void>;
  /** Called after each write to standard output. */
  readonly onOutput?: () => void;
  /** Simulates an interactive terminal, with or without colors. */
  readonly person?: 'colors' | 'plain';
  /** Answers a question, as a user at a terminal would. */
  readonly ask?: Terminal['ask'];
}

/** Runs the CLI against a test server. */
export interface CliFixture {
  readonly server: TestServer;
  readonly endpoint: string;
  /** An empty temporary directory. */
  readonly directory: string;
  run(args: readonly string[], options?: RunOptions): Promise<RunResult>;
  connect(): Promise<GroveClient>;
  stop(): Promise<void>;
}

export const ok = (out: string): RunResult => ({ code: 0, out, err: '' });

export async function newCliFixture(serverOptions?: TestServerOptions): Promise<CliFixture> {
  const server = await TestServer.start(serverOptions);
  const { endpoint } = server;
  const directory = mkdtempSync(join(tmpdir(), 'grove-cli-'));
  return {
    server,
    endpoint,
    directory,
    run: async (args, options = {}) => {
      let out = '';
      let err = '';
      const terminal: Terminal = {
        out: (text) => {
          out += typeof text === 'string' ? text : Buffer.from(text).toString('utf8');
          options.onOutput?.();
        },
        note: (line) => (err += `${line}\n`),
        progress: () => {},
        isInteractive: options.person !== undefined,
        isNoteInteractive: options.person !== undefined,
        hasColors: options.person === 'colors',
        readStdin: () => Promise.resolve(Buffer.from(options.stdin ?? '')),
        ask: options.ask,
        interrupted: options.interrupted ?? new Promise(() => {}),
      };
      const code = await run(args, { GROVE_ENDPOINTS: options.endpoints ?? endpoint, ...options.environment }, terminal);
      return { code, out, err };
    },
    connect: () => connect({ endpoints: [endpoint] }),
    stop: async () => {
      await server.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
