import { Option, type Command } from 'commander';
import { cleanSetting } from '@grove/platform/setting-text';
import { DEFAULT_SASL_SERVICE } from '../output/help-constants';
import type { SecurityOptions } from '../zookeeper/security';
import type { Environment } from './declaration';
import { credentialsOption } from './global-options';

/** The first word of the options: `from` for an import, and `to` for an export. */
export type Direction = 'from' | 'to';

const variableOf = (direction: Direction, name: string): string => `GROVE_${direction}_${name}`.toUpperCase().replaceAll('-', '_');

/** Adds the options for connecting and authenticating to ZooKeeper. */
export function addZooKeeperOptions(command: Command, direction: Direction, environment: Environment): void {
  const addToGroup = (option: Option): Command => command.addOption(option.helpGroup('ZooKeeper connection options:'));
  const add = (name: string, placeholder: string, description: string): void => {
    const variable = variableOf(direction, name);
    const value = cleanSetting(environment[variable] ?? '');
    const option = new Option(`--${direction}-${name} <${placeholder}>`, `${description} (env: ${variable})`);
    addToGroup(value === '' ? option : option.default(value));
  };
  const auth = 'authenticate to ZooKeeper with digest:USER:PASSWORD';
  addToGroup(credentialsOption(`--${direction}-auth <scheme:credential>`, auth, variableOf(direction, 'auth'), environment));
  add('auth-file', 'file', 'read credentials for ZooKeeper from a file, one SCHEME:CREDENTIAL per line');
  addToGroup(new Option(`--${direction}-tls`, `connect to ZooKeeper with TLS; implied by any --${direction}-tls-* option`));
  add('tls-ca', 'file', "PEM CA bundle for verifying ZooKeeper, instead of Node.js's built-in CAs");
  add('tls-cert', 'file', `PEM client certificate for ZooKeeper; requires --${direction}-tls-key`);
  add('tls-key', 'file', 'PEM private key of that certificate');
  add('tls-server-name', 'name', "name to verify in ZooKeeper's certificates, instead of the host in the URL");
  add('sasl', 'mechanism', 'authenticate to ZooKeeper with SASL: digest-md5, or gssapi (Kerberos, with the ticket from kinit)');
  add('sasl-user', 'name', 'user name for digest-md5');
  add('sasl-password-file', 'file', `file with the password for digest-md5, instead of ${variableOf(direction, 'sasl-password')}`);
  add(
    'sasl-service',
    'principal',
    `ZooKeeper's principal for gssapi, where _HOST is the host in the URL; default: ${DEFAULT_SASL_SERVICE}`,
  );
}

/** Extracts the values of those options from a command's parsed options. */
export function zooKeeperOptionsOf(options: object, direction: Direction, environment: Environment): SecurityOptions {
  const entries = Object.entries(options).flatMap(([key, value]: [string, unknown]) => {
    const name = key.startsWith(direction) ? key.slice(direction.length) : '';
    return name === '' ? [] : [[name.charAt(0).toLowerCase() + name.slice(1), value] as const];
  });
  // Spaces and quotes can be part of a password.
  const saslPassword = (environment[variableOf(direction, 'sasl-password')] ?? '').replace(/[\r\n]+$/, '');
  return { auth: [], ...Object.fromEntries(entries), ...(saslPassword !== '' && { saslPassword }) };
}
