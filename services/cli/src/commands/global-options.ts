import { Option, type Command } from 'commander';
import { DEFAULT_ENDPOINTS, splitCredentials } from '@grove/typescript/variables';
import { cleanSetting } from '@grove/platform/setting-text';
import { durationIn } from '../input/duration';
import type { Environment } from './declaration';

/**
 * Creates a repeatable option for credentials. The option's default is the space-separated list of credentials in the environment variable
 * `variable`. The help text never shows the credentials.
 */
export function credentialsOption(flags: string, description: string, variable: string, environment: Environment): Option {
  return new Option(flags, `${description}; repeatable (env: ${variable}, space-separated)`)
    .argParser((text: string, before: readonly string[] | undefined) => [...(before ?? []), text])
    .default(splitCredentials(environment[variable]), 'none');
}

export function addGlobalOptions(program: Command, environment: Environment): void {
  const fromEnvironment = (flags: string, description: string, variable: string): Option => {
    const value = cleanSetting(environment[variable] ?? '');
    const option = new Option(flags, `${description} (env: ${variable})`);
    return value === '' ? option : option.default(value);
  };
  const options = [
    new Option(
      '--endpoints <host:port,...>',
      'replica addresses, tried in order; if none of the defaults is listening, 127.0.0.1:7410 is used (env: GROVE_ENDPOINTS)',
    ).default(environment['GROVE_ENDPOINTS'] || DEFAULT_ENDPOINTS),
    fromEnvironment(
      '--chroot <path>',
      'make znode paths relative to this znode; can also follow the endpoints, as in host:port/app',
      'GROVE_CHROOT',
    ),
    fromEnvironment('--cluster-id <uuid>', 'refuse replicas that report a different cluster ID', 'GROVE_CLUSTER_ID'),
    fromEnvironment('--client-name <name>', 'name shown in sessions, holders and top, instead of HOST/PROGRAM[PID]', 'GROVE_CLIENT_NAME'),
    new Option('--output <format>', 'output format').choices(['table', 'json']).default('table'),
    new Option('--json', 'shorthand for --output json'),
    new Option('--hints', 'print advice, next steps and outage reports even if stderr is not a terminal'),
    new Option('--timeout <duration>', 'fail if no replica is available for this long, such as 5s or 2m; a bare number is seconds')
      .argParser(durationIn({ unit: 's' }))
      .default(30, '30s'),
    credentialsOption(
      '--auth <scheme:credential>',
      'authenticate with password:USER:PASSWORD, bearer:TOKEN or digest:USER:PASSWORD',
      'GROVE_AUTH',
      environment,
    ),
    fromEnvironment(
      '--token-file <file>',
      'read a bearer token from a file, and reread the file before the token expires',
      'GROVE_TOKEN_FILE',
    ),
    fromEnvironment('--auth-file <file>', 'read credentials from a file, one SCHEME:CREDENTIAL per line', 'GROVE_AUTH_FILE'),
    new Option('--read-only', 'allow stale reads from a replica that has no leader'),
    new Option('--tls', 'connect with TLS; implied by any --tls-* option'),
    fromEnvironment('--tls-ca <file>', "PEM CA bundle for verifying replicas, instead of Node.js's built-in CAs", 'GROVE_TLS_CA'),
    fromEnvironment('--tls-cert <file>', 'PEM client certificate; requires --tls-key', 'GROVE_TLS_CERT'),
    fromEnvironment('--tls-key <file>', 'PEM private key of the client certificate', 'GROVE_TLS_KEY'),
    fromEnvironment(
      '--tls-server-name <name>',
      "name to verify in the replicas' certificates, instead of the endpoint's host",
      'GROVE_TLS_SERVER_NAME',
    ),
  ];
  for (const option of options) program.addOption(option);
}
