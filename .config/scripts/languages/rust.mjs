// @ts-check
/** The checks and fixes for the Rust example. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

const directory = join(repositoryRoot, 'docs', 'examples', 'rust');
/** The tests build into the same directory (test/clients/grpc/rust-example.ts). */
const target = join(repositoryRoot, '.grove', 'cargo');

/** @returns {string | null} */
export function missingTool() {
  const isInstalled = ['cargo', 'rustfmt', 'clippy-driver'].every((command) => spawnSync(command, ['--version']).status === 0);
  return isInstalled ? null : 'Rust, with rustfmt and Clippy';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  // `cargo clippy` would process every dependency a second time. As a wrapper of the compiler, Clippy shares them with the tests' build.
  const clippy = ['env', 'RUSTC_WORKSPACE_WRAPPER=clippy-driver', 'cargo', 'rustc', '--locked', '--target-dir', target];
  return [
    { command: ['cargo', 'fmt', '--check'], directory },
    { command: [...clippy, '--', '--deny', 'warnings'], directory },
  ];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  return [{ command: ['cargo', 'fmt'], directory }];
}
