/** The checks and fixes for Go code. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../setup.mjs';
import { node } from '../tools.mjs';

const sources = ['docs/examples/go', 'packages/go', 'test'];
/** The modules that are type-checked. The others have large dependencies that CI never builds, so they are only formatted. */
const modules = [
  'docs/examples/go',
  'packages/go',
  'test/clients/conformance/go',
  'test/clients/zookeeper/go',
  'test/bench/everyday/go-zookeeper',
  'test/bench/load/go-client',
  'test/bench/targets/delay-proxy',
];
const generator = 'packages/go/tools/generate.mjs';
const pinnedTools = join(repositoryRoot, 'packages', 'go', 'tools', 'go.mod');

/** @returns {string | null} */
export function missingTool() {
  return spawnSync('go', ['version']).status === 0 ? null : 'Go';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  return [
    { command: ['gofmt', '-l', ...sources], mustBeSilent: true },
    { command: node(generator, '--check') },
    ...modules.flatMap((module) => [
      { command: ['go', '-C', module, 'vet', './...'] },
      { command: ['go', '-C', module, 'tool', `-modfile=${pinnedTools}`, 'staticcheck', './...'] },
    ]),
  ];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  return [{ command: node(generator) }, { command: ['gofmt', '-w', ...sources] }];
}
