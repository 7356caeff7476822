import { resolve } from 'node:path';
import { ErrorCode, connect, readPolicy, type GroveClient } from '@grove/typescript';
import { isWithin, quotaNamePath, type Quota } from '@grove/wire';
import { firstConnectionMs, type Context } from '../../client/context';
import { withPolicy } from '../../client/policy-edit';
import { withClient } from '../../client/session';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json } from '../../output/format';
import {
  ADMIN_CLIENT,
  clientFiles,
  clientSettings,
  issuedNames,
  readAuthorities,
  settingsText,
  writeFiles,
} from '../../tls/certificate-directory';
import { parseClientNames } from '../../tls/names';
import { checkQuotaName, setQuota } from '../quota/quota';
import { grant } from './access-rules';

const DEFAULT_LIMITS = { count: 100_000, bytes: 100 * 1024 * 1024 };

type TeamOptions = Readonly<{ dir: string; days: number; path?: string; count?: number; bytes?: number }>;

/** Implements `grove access team add`. Each step is idempotent, and the grant follows the quota, so the team is never without limits. */
export async function addTeam(context: Context, name: string, { dir, days, path = `/${name}`, ...limits }: TeamOptions): Promise<void> {
  parseClientNames([name]);
  checkQuotaName(name);
  checkPath(path);
  if (name === ADMIN_CLIENT) throw usageError(`${name} is the superuser's certificate; choose another name`);
  if (path === '/') throw usageError('a team needs a subtree of its own; choose a --path below /');
  const files = issuedNames(dir, 'clients').includes(name) ? {} : await clientFiles(readAuthorities(dir), name, days);
  const quota = await withPolicy(context, async (client) => {
    // This fails before any change if the caller is no administrator.
    await readPolicy(client);
    return ownQuota(client, name, path);
  });
  writeFiles(dir, files);
  const identity = `x509:CN=${name}`;
  const directory = resolve(dir, 'clients', name);
  await requireAccepted(context, directory, identity);
  await withClient(context, (client) => client.create(path, '', { parents: true })).catch((error: unknown) => {
    if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
  });
  const count = limits.count ?? quota?.countHard ?? DEFAULT_LIMITS.count;
  const bytes = limits.bytes ?? quota?.bytesHard ?? DEFAULT_LIMITS.bytes;
  await setQuota({ ...context, output: 'table' }, path, { count, bytes, name });
  await grant(context, path, identity, 'all');
  const settings = { GROVE_ENDPOINTS: context.endpoints.join(','), ...clientSettings(directory) };
  if (context.output === 'json') return context.terminal.out(json({ identity, path, count, bytes, settings }));
  context.terminal.out(`# For ${identity}, which may use ${path}:\n${settingsText(settings, 'export ')}`);
  context.terminal.note(`Copy ${directory} to the team's machines. \`grove quota list ${path}\` shows its limits.`);
}

/** Returns the team's quota, if it has one already. Throws if the path overlaps the subtree of another quota. */
async function ownQuota(client: GroveClient, name: string, path: string): Promise<Quota | undefined> {
  const quotas = await client.listQuotas('/', { consistency: 'linearizable' });
  const use = quotas.find((each) => isWithin(each.path, path) || isWithin(path, each.path));
  if (use === undefined) return undefined;
  const owner = Buffer.from((await client.getData(quotaNamePath(use.path))).data).toString();
  if (use.path === path && ['', name].includes(owner)) return use.quota;
  throw new CliError(
    `${use.path} already has ${owner === '' ? 'a quota' : `the quota of ${owner}`}, so nothing was changed; choose a --path outside it, or share it with \`grove access grant\``,
  );
}

/** Connects as the team will, because the directory may belong to another cluster, or an earlier certificate may have expired. */
async function requireAccepted(context: Context, directory: string, identity: string): Promise<void> {
  const { GROVE_TLS_CA: caFile = '', GROVE_TLS_CERT: certFile = '', GROVE_TLS_KEY: keyFile = '' } = clientSettings(directory);
  const { serverName } = context.connection.tls ?? {};
  try {
    await using client = await connect({
      endpoints: context.endpoints,
      connectTimeoutMs: firstConnectionMs(context),
      tls: { caFile, certFile, keyFile, ...(serverName !== undefined && { serverName }) },
    });
    if (!(await client.whoAmI()).some(({ scheme, id }) => `${scheme}:${id}` === identity)) throw new Error(`it does not give ${identity}`);
  } catch (error) {
    throw new CliError(
      `the cluster does not accept the certificate in ${directory} (${(error as Error).message}); pass this cluster's --dir, or renew an expired certificate with \`grove tls renew\``,
    );
  }
}
