/** Implements `grove tls`. The settings go to standard output, and the explanations to standard error. */
import { existsSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import type { Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
import { commandLine } from '../../output/command-line';
import { json } from '../../output/format';
import {
  ADMIN_CLIENT,
  SETTINGS_FILE,
  authorityFiles,
  clientFiles,
  clientSettings,
  createAuthorities,
  hostFiles,
  inheritedBy,
  issuedNames,
  readAuthorities,
  renewedFiles,
  replacedFiles,
  replicaSettings,
  settingsText,
  writeFiles,
  type Authorities,
  type Files,
} from '../../tls/certificate-directory';
import { expiryOf } from '../../tls/certificates';
import { parseClientNames, parseHosts } from '../../tls/names';

const INSTALL_DIR = '/etc/grove/tls';

interface TlsOptions {
  readonly dir: string;
  readonly days: number;
  readonly force?: boolean;
}

interface HostOptions extends TlsOptions {
  readonly name?: readonly string[];
  readonly installDir?: string;
}

export async function initTls(context: Context, words: readonly string[], options: HostOptions): Promise<void> {
  const { dir, days } = options;
  const hosts = parseHosts(words);
  if (['ca', 'hosts', 'clients'].some((name) => existsSync(join(dir, name))))
    throw new CliError(
      `${dir} already has certificates, which were not changed; add a host with \`grove tls host\`, or create new CAs in another --dir`,
    );
  const authorities = await createAuthorities();
  const files = {
    ...authorityFiles(authorities),
    ...(await filesOfHosts(authorities, hosts, options)),
    ...(await clientFiles(authorities, ADMIN_CLIENT, days)),
  };
  writeFiles(dir, files);
  const admin = clientSettings(resolve(dir, 'clients', ADMIN_CLIENT));
  if (context.output === 'json') return printJson(context, dir, files, { clients: { [ADMIN_CLIENT]: admin } });
  printHosts(context, hosts, options, files);
  context.terminal.out(`\n# For the superuser, x509:CN=${ADMIN_CLIENT}:\n${settingsText(admin, 'export ')}`);
  context.terminal.note(
    `Keep ${join(dir, 'ca')} secret and off the hosts. After the replicas have started, run \`grove init\` as the superuser.`,
  );
}

export async function issueHosts(context: Context, words: readonly string[], options: HostOptions): Promise<void> {
  const hosts = parseHosts(words);
  const authorities = readAuthorities(options.dir);
  requireNew('hosts', hosts, options);
  const files = await filesOfHosts(authorities, hosts, options);
  writeFiles(options.dir, files);
  if (context.output === 'json') printJson(context, options.dir, files, {});
  else printHosts(context, hosts, options, files);
}

export async function issueClients(context: Context, words: readonly string[], options: TlsOptions): Promise<void> {
  const { dir, days } = options;
  const names = parseClientNames(words);
  const authorities = readAuthorities(dir);
  requireNew('clients', names, options);
  const files: Files = {};
  for (const name of names) Object.assign(files, await clientFiles(authorities, name, days));
  const replaced = Object.fromEntries(names.flatMap((name) => Object.entries(replacedFiles(dir, name))));
  writeFiles(dir, { ...replaced, ...files });
  for (const name of Object.keys(replaced))
    context.terminal.note(`To withdraw the replaced certificate, run \`${commandLine(['grove', 'tls', 'revoke', join(dir, name)])}\`.`);
  const clients = names.map((name) => [name, clientSettings(resolve(dir, 'clients', name))] as const);
  if (context.output === 'json') return printJson(context, dir, files, { clients: Object.fromEntries(clients) });
  context.terminal.out(clients.map(([name, settings]) => `# For x509:CN=${name}:\n${settingsText(settings, 'export ')}`).join('\n'));
  const grant = `grove access grant PATH x509:CN=${names.length === 1 ? names.join() : 'NAME'} all`;
  context.terminal.note(`${validity(files)} To give a client access, run \`${grant}\` as the superuser.`);
}

export async function renewTls(
  context: Context,
  words: readonly string[],
  { dir, days }: Pick<TlsOptions, 'dir'> & Partial<TlsOptions>,
): Promise<void> {
  const known = [...issuedNames(dir, 'hosts'), ...issuedNames(dir, 'clients')];
  const files = await renewedFiles(dir, days, (name) => words.length === 0 || words.includes(name));
  const unknown = words.find((word) => !known.includes(word));
  if (unknown !== undefined)
    throw new CliError(`${dir} has no certificate for ${unknown}, so nothing was renewed; it has ${known.join(', ')}`);
  if (known.length === 0) throw new CliError(`${dir} has no certificates to renew; issue them with \`grove tls host\``);
  writeFiles(dir, files);
  if (context.output === 'json') return printJson(context, dir, files, {});
  for (const name of Object.keys(files)) context.terminal.out(`renewed ${join(dir, name)}\n`);
  context.terminal.note(
    `${validity(files)} Copy these files to their hosts and clients. The keys are unchanged, and no restart is needed.`,
  );
}

function requireNew(kind: 'hosts' | 'clients', names: readonly string[], { dir, force }: TlsOptions): void {
  const existing = force === true ? undefined : names.find((name) => existsSync(join(dir, kind, name)));
  if (existing === undefined) return;
  throw new CliError(
    `${join(dir, kind, existing)} exists, so nothing was issued; extend it with \`grove tls renew\`, or replace it and its keys with --force`,
  );
}

function hostSettings(installDir = INSTALL_DIR): string {
  if (!isAbsolute(installDir)) throw usageError('--install-dir must be an absolute path, because the replicas read their files from it');
  return settingsText({ ...replicaSettings(installDir), GROVE_SUPERUSER_X509: `CN=${ADMIN_CLIENT}`, GROVE_AUDIT_LOG: 'audit.log' });
}

async function filesOfHosts(
  authorities: Authorities,
  hosts: readonly string[],
  { dir, days, name, installDir }: HostOptions,
): Promise<Files> {
  const files: Files = {};
  for (const host of hosts) {
    const inherited = inheritedBy(dir, host);
    const names = name === undefined ? (inherited?.names ?? []) : parseHosts(name, true);
    const settings = installDir === undefined && inherited !== null ? inherited.settings : hostSettings(installDir);
    Object.assign(files, await hostFiles(authorities, host, { names, days, settings }));
  }
  return files;
}

function printHosts({ terminal }: Context, hosts: readonly string[], { dir }: HostOptions, files: Files): void {
  terminal.note(`${validity(files)} Copy each host's files to the paths in its settings, and make the replica's user their owner:`);
  for (const host of hosts) terminal.note(`  ${host}: ${commandLine([join(dir, 'hosts', host)])}`);
  const settings = new Set(hosts.map((host) => files[`hosts/${host}/${SETTINGS_FILE}`]));
  terminal.out(`# For each replica (also in its ${SETTINGS_FILE}):\n${[...settings].join('\n')}`);
}

function earliestExpiry(files: Files): string {
  const certificates = Object.entries(files).filter(([name]) => name.endsWith('.crt'));
  return new Date(certificates.reduce((earliest, [, cert]) => Math.min(earliest, expiryOf(cert).getTime()), Infinity)).toISOString();
}

function validity(files: Files): string {
  return `The certificates are valid until ${earliestExpiry(files).slice(0, 10)}.`;
}

function printJson({ terminal }: Context, dir: string, files: Files, settings: object): void {
  terminal.out(json({ directory: resolve(dir), files: Object.keys(files), validUntil: earliestExpiry(files), ...settings }));
}
