import { closeSync, constants, openSync, readSync } from 'node:fs';
import { resolve } from 'node:path';
import { secretFileMistake } from '@grove/platform/secret-file';
import { parseNameRules, type NameRule } from './auth-to-local';
import { ConfigurationError } from './configuration-error';
import { readRemedy } from './file-errors';
import { optionsOf, type Options } from './setting-options';
import type { SettingValues } from './settings';
import { splitList } from './split-list';

/** The first byte of every keytab. The second byte is the format's version. */
const KEYTAB_MAGIC = 5;
const REPLAY_CACHE_FILE = 'kerberos-replay-cache';

export interface NameMapping extends Options<'kerberos'> {
  readonly rules: readonly NameRule[];
}

export interface KerberosSettings extends NameMapping {
  /** Absolute path of the keytab. */
  readonly keytab: string;
  /** Comma-separated service principals, possibly without their realm, or null to choose them from the keytab. */
  readonly principal: string | null;
  /** The text from which `rules` were parsed. */
  readonly rulesText: string;
  /** In the data directory, which is the only place where a replica can be sure to write. */
  readonly replayCache: string;
  /** Names after mapping. */
  readonly superusers: ReadonlySet<string>;
}

/** Returns null if Kerberos is not configured. */
export function kerberosSettings(values: SettingValues): KerberosSettings | null {
  const principal = values['kerberos-principal'].trim();
  const rules = values['kerberos-auth-to-local'].trim();
  const superusers = splitList(values['kerberos-superusers']);
  if (values['kerberos-keytab'] === '') {
    const isSet = {
      principal: principal !== '',
      'auth-to-local': rules !== 'DEFAULT',
      'remove-host': values['kerberos-remove-host'],
      'remove-realm': values['kerberos-remove-realm'],
      superusers: superusers.length > 0,
    };
    const [stray] = Object.entries(isSet).find(([, value]) => value) ?? [];
    if (stray !== undefined) throw new ConfigurationError(`--kerberos-${stray} requires --kerberos-keytab.`);
    return null;
  }
  if (!values.zookeeper)
    throw new ConfigurationError('--kerberos-keytab requires --zookeeper, because only ZooKeeper clients can use Kerberos.');
  const keytab = resolve(values['kerberos-keytab']);
  const problem = keytabProblem(keytab);
  if (problem !== null) throw new ConfigurationError(`--kerberos-keytab: ${keytab} ${problem}.`);
  const exposure = secretFileMistake(keytab);
  if (exposure !== null) throw new ConfigurationError(`--kerberos-keytab: ${exposure}.`);
  return {
    keytab,
    principal: principal === '' ? null : principal,
    rulesText: rules,
    replayCache: resolve(values['data-dir'], REPLAY_CACHE_FILE),
    rules: parseNameRules(rules),
    ...optionsOf(values, 'kerberos'),
    superusers: new Set(superusers),
  };
}

/** Returns the cause and the remedy if the file cannot be a usable keytab. The Kerberos library checks the entries later. */
function keytabProblem(path: string): string | null {
  const head = Buffer.alloc(3);
  let length: number;
  try {
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      length = readSync(file, head);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return "does not exist. Check the path, or create the keytab with kadmin's ktadd";
    return `cannot be read (${code ?? 'unknown error'}). ${readRemedy(code ?? '', path)}`;
  }
  if (length > 0 && head[0] !== KEYTAB_MAGIC) return 'is not a keytab. Provide the binary file that ktadd writes, not its base64 encoding';
  return length < head.length ? "is empty. Add the service principal's keys with kadmin's ktadd" : null;
}
