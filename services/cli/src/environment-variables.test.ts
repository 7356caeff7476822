import type { Command } from 'commander';
import { CLI_VARIABLES } from '@grove/wire/dist/encoding/environment-variables';
import { describeProgram } from './program';

function variablesOf({ options, commands }: Command): string[] {
  return [...options.flatMap(({ description }) => description.match(/GROVE_\w+/g) ?? []), ...commands.flatMap(variablesOf)];
}

test('the list of known variables has exactly those of the options', () => {
  const own = variablesOf(describeProgram());
  expect([...CLI_VARIABLES].sort()).toEqual([...new Set(own)].sort());
});
