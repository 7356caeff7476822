// @ts-check
/** The checks and fixes for the Ruby example. */
import { spawnSync } from 'node:child_process';

const rubocop = ['rubocop', '--config', '.config/rubocop.yml', '--cache', 'false', 'docs/examples/ruby'];

/** @returns {string | null} */
export function missingTool() {
  return spawnSync('rubocop', ['--version']).status === 0 ? null : 'RuboCop';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  return [{ command: rubocop }];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  return [{ command: [...rubocop, '--autocorrect'] }];
}
