import type { Command } from 'commander';
import { chrootRules } from './commands/chroot-rules';
import { describeProgram } from './program';
import { newCliFixture, type CliFixture } from './run-grove.testkit';
import { ShellSessions } from './commands/shell/shell-sessions';
import { WorkingDirectory } from './commands/shell/working-directory';

let cli: CliFixture;
beforeAll(async () => (cli = await newCliFixture()));
afterAll(() => cli.stop());

/** Returns the commands that run an action, by name. `leader` is the only one that also has subcommands. */
function commandsOf(parent: Command, prefix = ''): (readonly [string, Command])[] {
  return parent.commands.flatMap((command) => [
    ...(command.commands.length === 0 || command.name() === 'leader' ? [[prefix + command.name(), command] as const] : []),
    ...commandsOf(command, `${prefix}${command.name()} `),
  ]);
}

const shell = { directory: new WorkingDirectory(), sessions: new ShellSessions(() => undefined) };
const commands = commandsOf(describeProgram({ shell }));

test('every command, including the commands of the shell, has a chroot rule', () => {
  expect([...chrootRules.keys()].sort()).toEqual(commands.map(([name]) => name).sort());
});

test.each(commands.filter(([name]) => typeof chrootRules.get(name) === 'object'))('%s refuses a chroot', async (name, command) => {
  const values = command.registeredArguments.filter(({ required }) => required).map(({ argChoices }) => argChoices?.[0] ?? '/x');
  expect(await cli.run([...name.split(' '), ...values, '--chroot', '/app'])).toEqual({
    code: 2,
    out: '',
    err: expect.stringContaining(`grove ${name} cannot run under the chroot /app, because`) as string,
  });
});

test('a refusal names the options that remove the chroot', async () => {
  const environment = { GROVE_CHROOT: '/app' };
  const endpoints = `${cli.endpoint}/app`;
  expect((await cli.run(['top'], { environment })).err).toContain('pass --chroot /\n');
  expect((await cli.run(['top'], { endpoints })).err).toContain(`pass --endpoints ${cli.endpoint}\n`);
  expect((await cli.run(['top'], { endpoints, environment })).err).toContain(`pass --endpoints ${cli.endpoint} --chroot /\n`);
  const { err } = await cli.run(['history', 'purge', '--endpoints', cli.endpoint, '--chroot', '/'], { endpoints, environment });
  expect(err).toContain('add --yes to confirm');
});
