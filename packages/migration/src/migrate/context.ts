import type { Auth, GroveClient, TlsOptions } from '@grove/typescript';
import type { KnownSession, ProbedReplica } from '@grove/diagnosis';

/** The cluster and the operator of a migration. The CLI implements it in services/cli/src/commands/migrate/migration-context.ts. */
export interface Context {
  readonly endpoints: readonly string[];
  readonly auth: readonly Auth[];
  /** Options for every connection to the cluster. */
  readonly connection: { readonly tls?: TlsOptions; readonly clusterId?: string; readonly clientName?: string };
  readonly timeoutMs: number;
  readonly terminal: Terminal;
  /** Returns a context whose calls no other cluster accepts. */
  boundTo(clusterId: string): Context;
  /** Runs `work` in a new session. Waits for a leader within `timeoutMs`, and explains a failure to connect. */
  withClient<T>(work: (client: GroveClient) => Promise<T>): Promise<T>;
  /** Examines every member, whether or not it is among the endpoints. */
  probeReplicas(): Promise<readonly ProbedReplica[]>;
  /** Returns the merged sessions of these replicas, and the replicas that did not respond. */
  listSessions(
    replicas: readonly ProbedReplica[],
  ): Promise<{ readonly sessions: readonly KnownSession[]; readonly missing: readonly ProbedReplica[] }>;
  /** Formats an error of `withClient` as one line, with the remedy for a wrong connection option. */
  explain(error: unknown): string;
}

export interface Terminal {
  /** Shows a status line, which replaces the previous one. */
  progress(line: string): void;
  /** Starts a status line that counts work. `amount` formats the count. */
  startProgress(label: string, options?: { readonly total?: number; readonly amount?: (value: number) => string }): Progress;
  /** Shows a remark that is not part of the result. */
  note(line: string): void;
  /** Returns the lines of the operator's input as they arrive. Undefined if there is no input. */
  readonly readLines: (() => AsyncIterable<string>) | undefined;
  /** Resolves when the operator interrupts the work. */
  readonly interrupted: Promise<void>;
}

export interface Progress {
  readonly done: number;
  advance(by?: number): void;
  reach(done: number): void;
  end(): void;
}
