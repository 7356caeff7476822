import { resolve } from 'node:path';
import { ErrorCode, readPolicy } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withPolicy } from '../../client/policy-edit';
import { hasCode, usageError } from '../../errors/cli-error';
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
    await client.create(path, '', { parents: true }).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
    });
    return (await client.listQuotas(path)).find((use) => use.path === path)?.quota;
  });
  const count = limits.count ?? quota?.countHard ?? DEFAULT_LIMITS.count;
  const bytes = limits.bytes ?? quota?.bytesHard ?? DEFAULT_LIMITS.bytes;
  await setQuota({ ...context, output: 'table' }, path, { count, bytes, name });
  const identity = `x509:CN=${name}`;
  await grant(context, path, identity, 'all');
  writeFiles(dir, files);
  const directory = resolve(dir, 'clients', name);
  const settings = { GROVE_ENDPOINTS: context.endpoints.join(','), ...clientSettings(directory) };
  if (context.output === 'json') return context.terminal.out(json({ identity, path, count, bytes, settings }));
  context.terminal.out(`# For ${identity}, which may use ${path}:\n${settingsText(settings, 'export ')}`);
  context.terminal.note(`Copy ${directory} to the team's machines. \`grove quota list ${path}\` shows its limits.`);
}
