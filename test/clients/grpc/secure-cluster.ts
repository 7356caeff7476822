/** A cluster as the installation page sets it up: with the files of `grove tls init`, closed, and with one team. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import type { TlsOptions } from '@grove/typescript';
import type { GroveCluster, GroveClusterOptions } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';

const HOST = '127.0.0.1';
const TEAM = 'team';
/** The only subtree that the team may use. */
export const TEAM_PATH = `/${TEAM}`;

/** The team's credentials, for the TypeScript client and for a program. */
export interface Team {
  readonly tls: TlsOptions;
  /** Returns the environment of a program that connects to `endpoints`. */
  readonly environment: (endpoints: readonly string[]) => NodeJS.ProcessEnv;
}

async function mustRun(endpoints: readonly string[], ...args: readonly string[]): Promise<void> {
  const { code, err } = await grove(endpoints, ...args);
  if (code !== 0) throw new Error(`grove ${args.join(' ')} failed: ${err}`);
}

function filesOf(directory: string, client: string): { caFile: string; certFile: string; keyFile: string } {
  const file = (name: string): string => join(directory, 'clients', client, name);
  return { caFile: file('ca.crt'), certFile: file('client.crt'), keyFile: file('client.key') };
}

/** Writes the certificates into `directory`, and returns the options of a cluster that uses them. */
export async function secureOptions(name: string, directory: string): Promise<GroveClusterOptions> {
  await mustRun(['unused:1'], 'tls', 'init', '--dir', directory, HOST);
  const files = join(directory, 'hosts', HOST);
  const settings = parseEnv(readFileSync(join(files, 'grove.env'), 'utf8').replaceAll('/etc/grove/tls', files));
  return { name, env: { ...(settings as Record<string, string>), GROVE_INSECURE: 'false' } };
}

export function administer(cluster: GroveCluster, directory: string, ...args: readonly string[]): Promise<void> {
  const admin = filesOf(directory, 'admin');
  return mustRun(cluster.endpoints(), '--tls-ca', admin.caFile, '--tls-cert', admin.certFile, '--tls-key', admin.keyFile, ...args);
}

export async function addTeam(cluster: GroveCluster, directory: string): Promise<Team> {
  await administer(cluster, directory, 'access', 'init');
  await administer(cluster, directory, 'access', 'team', 'add', '--dir', directory, TEAM);
  const tls = filesOf(directory, TEAM);
  const files = { GROVE_TLS_CA: tls.caFile, GROVE_TLS_CERT: tls.certFile, GROVE_TLS_KEY: tls.keyFile };
  return { tls, environment: (endpoints) => ({ ...process.env, ...files, GROVE_ENDPOINTS: endpoints.join(',') }) };
}
