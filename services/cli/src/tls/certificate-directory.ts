/**
 * The directory that `grove tls` maintains. `ca` holds both CAs with their keys, and never leaves the administrator's machine. Each
 * directory in `hosts` and `clients` holds all that one replica or client needs, so it is copied as a whole.
 */
import { X509Certificate, createPrivateKey } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CliError } from '../errors/cli-error';
import { pemOfFile, textOfFile } from '../input/text-file';
import { commandLine } from '../output/command-line';
import { DAY_MS, createAuthority, expiryOf, issue, keyHashOf, lifetimeDaysOf, namesOf, renew, type KeyPair } from './certificates';

/** The client whose certificate the printed settings make a superuser. */
export const ADMIN_CLIENT = 'admin';
export const SETTINGS_FILE = 'grove.env';
export const REPLICA_COMMON_NAME = 'Grove replica';
/**
 * Names in every server certificate. The loopback names let a tunnel, or a command on the host itself, verify the replica.
 * `grove.internal` is for clients that verify a list of addresses against one name.
 */
const SHARED_NAMES = ['localhost', '127.0.0.1', '::1', 'grove.internal'];

export type Settings = Readonly<Record<string, string>>;
/** File contents by path, relative to the directory. */
export type Files = Record<string, string>;

export interface Authorities {
  readonly peer: KeyPair;
  readonly client: KeyPair;
}

export async function createAuthorities(): Promise<Authorities> {
  return { peer: await createAuthority('Grove peer CA'), client: await createAuthority('Grove client CA') };
}

export function authorityFiles({ peer, client }: Authorities): Files {
  return { ...pairFiles('ca/peer-ca', peer), ...pairFiles('ca/client-ca', client) };
}

export function readAuthorities(directory: string): Authorities {
  if (!existsSync(join(directory, 'ca')))
    throw new CliError(`${directory} has no CAs; give the directory that \`grove tls init\` created with --dir, or run that command first`);
  return { peer: readAuthority(join(directory, 'ca', 'peer-ca')), client: readAuthority(join(directory, 'ca', 'client-ca')) };
}

function readAuthority(stem: string): KeyPair {
  const { pem: cert, certificate } = readCertificate(`${stem}.crt`);
  const key = readLines(`${stem}.key`);
  const parsedKey = parsed(`${stem}.key`, 'an unencrypted private key', () => createPrivateKey(key));
  if (!certificate.checkPrivateKey(parsedKey) || parsedKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1')
    throw new CliError(`${stem}.crt and ${stem}.key are not a CA that \`grove tls init\` created; restore both files from a backup`);
  if (expiryOf(cert).getTime() <= Date.now())
    throw new CliError(`${stem}.crt has expired; create new CAs with \`grove tls init --dir NEW\` (see docs/operations/tls.md)`);
  return { cert, key };
}

/** A certificate ends with its CA at the latest, so a longer lifetime would be cut short. A started day counts. */
function requireLifetime({ cert }: KeyPair, days: number): void {
  const expiry = expiryOf(cert);
  const daysLeft = Math.ceil((expiry.getTime() - Date.now()) / DAY_MS);
  if (days > daysLeft)
    throw new CliError(
      `the CA expires on ${expiry.toISOString().slice(0, 10)}, so no certificate was issued for ${days} days; pass --days ${daysLeft}, or rotate the CAs (see docs/operations/tls.md)`,
    );
}

export function readCertificate(file: string): { readonly pem: string; readonly certificate: X509Certificate } {
  const text = Buffer.from(pemOfFile(readFileSync(file), file));
  const certificate = parsed(file, 'a certificate', () => new X509Certificate(text));
  return { pem: certificate.toString(), certificate };
}

/** Returns every certificate of a file, such as a leaf and its intermediate CAs. */
export function readChain(file: string): X509Certificate[] {
  const blocks = readLines(file).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => parsed(file, 'a certificate', () => new X509Certificate(block)));
}

function readLines(file: string): string {
  const lines = textOfFile(readFileSync(file), file).split(/[\r\n]+/);
  return lines
    .map((line) => `${line.trim()}\n`)
    .filter((line) => line !== '\n')
    .join('');
}

function parsed<T>(file: string, expected: string, parse: () => T): T {
  try {
    return parse();
  } catch {
    throw new CliError(`${file} does not hold ${expected} in PEM format; restore it from a backup`);
  }
}

export interface HostOptions {
  /** Further names for the certificates. */
  readonly names: readonly string[];
  readonly days: number;
  /** The content of the settings file. */
  readonly settings: string;
}

export async function hostFiles({ peer, client }: Authorities, host: string, { names, days, settings }: HostOptions): Promise<Files> {
  for (const authority of [peer, client]) requireLifetime(authority, days);
  const request = { commonName: REPLICA_COMMON_NAME, names: [...new Set([host, ...names])], days };
  const serverNames = [...request.names, ...SHARED_NAMES];
  const at = `hosts/${host}`;
  return {
    ...pairFiles(`${at}/peer`, await issue(peer, { ...request, usages: ['serverAuth', 'clientAuth'] })),
    ...pairFiles(`${at}/server`, await issue(client, { ...request, names: serverNames, usages: ['serverAuth'] })),
    [`${at}/peer-ca.crt`]: peer.cert,
    [`${at}/client-ca.crt`]: client.cert,
    [`${at}/${SETTINGS_FILE}`]: settings,
  };
}

/** Returns the TLS settings of a replica that has a host's files in `directory`. */
export function replicaSettings(directory: string): Settings {
  return {
    GROVE_CLIENT_TLS_CERT: join(directory, 'server.crt'),
    GROVE_CLIENT_TLS_KEY: join(directory, 'server.key'),
    GROVE_CLIENT_TLS_CA: join(directory, 'client-ca.crt'),
    GROVE_PEER_TLS_CERT: join(directory, 'peer.crt'),
    GROVE_PEER_TLS_KEY: join(directory, 'peer.key'),
    GROVE_PEER_TLS_CA: join(directory, 'peer-ca.crt'),
  };
}

export async function clientFiles({ client }: Authorities, name: string, days: number): Promise<Files> {
  requireLifetime(client, days);
  const pair = await issue(client, { commonName: name, names: [], usages: ['clientAuth'], days });
  return { ...pairFiles(`clients/${name}/client`, pair), [`clients/${name}/ca.crt`]: client.cert };
}

/** Returns a copy of a client's current certificate, which is kept after its replacement, so that it can be revoked. */
export function replacedFiles(directory: string, name: string): Files {
  const file = join(directory, 'clients', name, 'client.crt');
  try {
    const { pem, certificate } = readCertificate(file);
    return { [`replaced/${name}/${keyHashOf(certificate).slice(0, 16)}.crt`]: pem };
  } catch {
    // A missing or corrupted certificate must not prevent its replacement.
    return {};
  }
}

/** Returns the paths of a client's current and replaced certificates. */
export function clientCertificates(directory: string, name: string): string[] {
  const replaced = join(directory, 'replaced', name);
  const earlier = existsSync(replaced) ? readdirSync(replaced).filter((file) => file.endsWith('.crt')) : [];
  return [join(directory, 'clients', name, 'client.crt'), ...earlier.map((file) => join(replaced, file))].filter(existsSync);
}

/** Returns the settings of a client that has its files in `directory`. */
export function clientSettings(directory: string): Settings {
  return {
    GROVE_TLS_CA: join(directory, 'ca.crt'),
    GROVE_TLS_CERT: join(directory, 'client.crt'),
    GROVE_TLS_KEY: join(directory, 'client.key'),
  };
}

/** Formats settings for a shell or for systemd's `EnvironmentFile=`. */
export function settingsText(settings: Settings, prefix = ''): string {
  return Object.entries(settings)
    .map(([name, value]) => `${prefix}${name}=${commandLine([value])}\n`)
    .join('');
}

function pairFiles(stem: string, { cert, key }: KeyPair): Files {
  return { [`${stem}.crt`]: cert, [`${stem}.key`]: key };
}

/** Writes each file atomically, because a replica may be reading it. Only the owner can read keys, or enter the directories. */
export function writeFiles(directory: string, files: Files): void {
  // The directory may be inside a Git repository.
  const ignore = mkdirSync(directory, { recursive: true, mode: 0o700 }) === undefined ? {} : { '.gitignore': '*\n' };
  for (const [name, content] of Object.entries<string>({ ...ignore, ...files })) {
    const path = join(directory, name);
    const temporary = `${path}.${process.pid}.part`;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(temporary, content, { mode: name.endsWith('.key') ? 0o600 : 0o644, flag: 'wx', flush: true });
    renameSync(temporary, path);
  }
}

/** Returns the names of the hosts or the clients that have certificates. */
export function issuedNames(directory: string, kind: 'hosts' | 'clients' | 'replaced'): string[] {
  if (!existsSync(join(directory, kind))) return [];
  return readdirSync(join(directory, kind), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
}

/** Returns what a host's new files inherit: the further names and the settings of its current files, or else those of another host. */
export function inheritedBy(directory: string, host: string): { readonly names: readonly string[]; readonly settings: string } | null {
  const hosts = issuedNames(directory, 'hosts').filter((each) =>
    ['peer.crt', SETTINGS_FILE].every((name) => existsSync(join(directory, 'hosts', each, name))),
  );
  const model = hosts.includes(host) ? host : hosts[0];
  if (model === undefined) return null;
  const [cert, settings] = [join(directory, 'hosts', model, 'peer.crt'), join(directory, 'hosts', model, SETTINGS_FILE)];
  // The first name is the host's own.
  return { names: namesOf(readCertificate(cert).pem).slice(1), settings: readLines(settings) };
}

/** Returns the renewed certificates of the hosts and clients that `isSelected` accepts. */
export async function renewedFiles(directory: string, days: number | undefined, isSelected: (name: string) => boolean): Promise<Files> {
  const { peer, client } = readAuthorities(directory);
  const selected = (kind: 'hosts' | 'clients'): string[] => issuedNames(directory, kind).filter(isSelected);
  const certificates = [
    ...selected('hosts').flatMap((host) => [[`hosts/${host}/peer.crt`, peer] as const, [`hosts/${host}/server.crt`, client] as const]),
    ...selected('clients').map((name) => [`clients/${name}/client.crt`, client] as const),
  ];
  const files: Files = {};
  for (const [name, authority] of certificates) {
    const { pem, certificate } = readCertificate(join(directory, name));
    if (!certificate.verify(new X509Certificate(authority.cert).publicKey))
      throw new CliError(
        `${join(directory, name)} was issued by another CA, so nothing was renewed; replace it with \`grove tls ${name.startsWith('hosts') ? 'host' : 'client'} --force\``,
      );
    const lifetime = days ?? lifetimeDaysOf(pem);
    requireLifetime(authority, lifetime);
    files[name] = await renew(authority, pem, lifetime, name.endsWith('/server.crt') ? SHARED_NAMES : []);
  }
  return files;
}
