/** Parses flags and `GROVE_*` variables into the value of each setting. Constraints between settings are checked later. */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { cleanSetting, parseBoolean } from '@grove/platform/setting-text';
import { misspelledVariables } from './misspelled-variables';
import type { Setting } from './setting-kinds';
import { environmentName, settingGroups, settings, type SettingName, type SettingValues } from './settings';
import { numberHint, strayArgumentMessage, unknownOptionHint } from './usage-hints';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface ParsedSettings {
  readonly type: 'settings';
  readonly values: SettingValues;
  /** The settings that the operator has specified. */
  readonly given: readonly SettingName[];
  /** Returns the message on one line, with the variable in place of each flag that the operator has set as a variable. */
  asGiven(message: string): string;
}

/** A result after which the process exits without starting a replica. */
export type EarlyExit =
  /** The output of `--help` or `--version`. */
  | { readonly type: 'text'; readonly text: string }
  /** A one-line error message. The process exits with code 2. */
  | { readonly type: 'mistake'; readonly message: string };

/** The value of each setting that is not specified, including the settings for which `--help` shows no default. */
const unset = Object.fromEntries([...settings].map(([flag, { initial }]) => [flag, initial]));

/** For a Service named grove-client, Kubernetes sets GROVE_CLIENT_PORT=tcp://HOST:PORT. */
const SERVICE_LINK = /^(tcp|udp|sctp):\/\//;

/** Flags take precedence over variables. `args` excludes the Node.js executable and the script. */
export function parseCommandLine(args: readonly string[], environment: Environment, version: string): ParsedSettings | EarlyExit {
  let printed = '';
  const command = declareCommand(version, (text) => {
    printed += text;
  });
  try {
    command.parse([...args], { from: 'user' });
    addEnvironment(command, environment);
    rejectMisspellings(environment);
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { type: 'text', text: printed };
    return { type: 'mistake', message: toSingleLine(usageMessage(error, command, args)) };
  }
  return {
    type: 'settings',
    values: { ...unset, ...command.opts<SettingValues>() },
    given: (Object.keys(command.opts()) as SettingName[]).filter((name) => command.getOptionValueSource(name) !== 'default'),
    asGiven: (message) =>
      toSingleLine(message).replaceAll(/--([a-z0-9-]+)(?: \(GROVE_\w+\))?/g, (text, flag: string) =>
        command.getOptionValueSource(flag) === 'env' ? environmentName(flag) : text,
      ),
  };
}

/** Removes line breaks from an error message. The message may quote user input that contains them. */
function toSingleLine(message: string): string {
  return message.replaceAll(/\s*[\r\n]+\s*/g, ' ');
}

function usageMessage({ code, message }: CommanderError, command: Command, args: readonly string[]): string {
  if (code === 'commander.excessArguments') return strayArgumentMessage(command.args[0] ?? '', args);
  const option = /^error: unknown option '(.*)'/.exec(message)?.[1];
  const hint = option === undefined ? null : unknownOptionHint(option);
  return hint === null ? message.replace(/^error: /, '') : `unknown option '${option}'. ${hint}`;
}

function declareCommand(version: string, print: (text: string) => void): Command {
  const command = new Command('grove-replica')
    .description(
      'Runs one replica of a Grove cluster.\n\nEvery flag can also be set as an environment variable, such as GROVE_CLIENT_PORT for --client-port. Flags take precedence.',
    )
    .usage('--replica N --members LIST --data-dir DIR [options]')
    .version(version, '--version', 'Print the version.')
    .helpOption('--help', 'Print this help.')
    .configureOutput({ writeOut: print, writeErr: () => undefined })
    .configureHelp({ helpWidth: 110 })
    .allowExcessArguments(false)
    .exitOverride();
  for (const [title, group] of Object.entries(settingGroups)) {
    for (const [flag, setting] of Object.entries<Setting>(group)) {
      const option = new Option(`--${flag}${placeholderOf(setting)}`, setting.help).helpGroup(title);
      // Store each value under its flag name instead of Commander's camel-case name, so that error messages can use the key as the flag
      // name.
      option.attributeName = () => flag;
      // Show a default in `--help` only if the setting has a fixed default value. If a setting has no default or a computed default, its
      // help text already says so.
      if (setting.initial !== '' && setting.initial !== false) option.default(setting.initial);
      if (setting.kind !== 'switch') option.argParser((value) => parseValue(flag, setting, value));
      command.addOption(option);
    }
  }
  command.addHelpText('after', '\nExit codes: 0 graceful shutdown, 1 failure (see the log), 2 invalid configuration.\n');
  return command;
}

function placeholderOf(setting: Setting): string {
  if (setting.kind === 'switch') return '';
  return ` <${setting.kind === 'number' ? 'number' : setting.placeholder}>`;
}

/** Applies environment variables to the settings that no flag has set. */
function addEnvironment(command: Command, environment: Environment): void {
  for (const [flag, setting] of settings) {
    const envValue = cleanVariable(flag, setting, environment[environmentName(flag)] ?? '', command);
    // Treat an empty variable as unset, because a deployment manifest cannot omit a variable conditionally.
    if (envValue === '' || command.getOptionValueSource(flag) === 'cli') continue;
    if (flag.endsWith('-port') && SERVICE_LINK.test(envValue)) continue;
    command.setOptionValueWithSource(flag, parseFromEnvironment(flag, setting, envValue), 'env');
  }
}

function rejectMisspellings(environment: Environment): void {
  for (const [name, flag] of misspelledVariables(Object.keys(environment))) {
    const value = cleanSetting(environment[name] ?? '');
    if (value === '' || SERVICE_LINK.test(value)) continue;
    throw new CommanderError(2, 'grove.environment', `${name} is not a setting; use ${environmentName(flag)}, or unset it.`);
  }
}

/** Removes the line ending, padding and quotes that an environment file leaves around a value, unless they can be part of the value. */
function cleanVariable(flag: string, setting: Setting, value: string, command: Command): string {
  const clean = cleanSetting(value);
  if (clean === value || setting.kind !== 'text') return clean;
  if (flag === 'superuser-x509') return value.replace(/[\r\n]+$/, '');
  // A blank list is the only way for a variable to disable all words.
  if (flag === 'four-letter-words' && clean === '') return ' ';
  const base = flag === 'audit-log' ? String(command.getOptionValue('data-dir')) : '';
  return ['FILE', 'DIR'].includes(setting.placeholder) && existsSync(resolve(base, value)) ? value : clean;
}

function parseFromEnvironment(flag: string, setting: Setting, value: string): string | number | boolean {
  try {
    return parseValue(flag, setting, value);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new CommanderError(2, 'grove.environment', `${environmentName(flag)}='${value}' is invalid. ${error.message}`);
  }
}

function parseValue(flag: string, setting: Setting, value: string): string | number | boolean {
  if (setting.kind === 'switch') {
    const isOn = parseBoolean(value);
    if (isOn === null) throw new InvalidArgumentError('Expected true or false.');
    return isOn;
  }
  if (setting.kind === 'text') {
    if (setting.choices !== undefined && !setting.choices.includes(value)) {
      throw new InvalidArgumentError(`Expected one of: ${setting.choices.join(', ')}.`);
    }
    return value;
  }
  const parsed = /^[0-9]{1,16}$/.test(value) ? Number(value) : NaN;
  if (!(parsed >= setting.min && parsed <= setting.max)) {
    throw new InvalidArgumentError(`Expected an integer from ${setting.min} to ${setting.max}.${numberHint(flag, value)}`);
  }
  return parsed;
}
