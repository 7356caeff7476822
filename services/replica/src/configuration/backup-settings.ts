import { isAbsolute, relative, resolve } from 'node:path';
import { parseLocation, s3Options, SettingError } from '@grove/continuous-backup/dist/storage/location';
import type { Location, S3Options } from '@grove/continuous-backup/dist/storage/location';
import { ConfigurationError } from './configuration-error';
import type { SettingValues } from './settings';

export interface BackupSettings {
  /** Null if continuous backup is disabled. `grove-replica recover` uses `s3` even then. */
  readonly location: Location | null;
  readonly s3: S3Options;
  readonly intervalMs: number;
  readonly retentionMs: number;
  /** The age public keys to encrypt to. Empty if encryption is disabled. */
  readonly recipients: readonly string[];
}

export function backupSettings(values: SettingValues, environment: Readonly<Record<string, string | undefined>>): BackupSettings {
  const url = values['backup-url'].trim();
  const recipients = values['backup-recipients'].split(/[\s,]+/).filter((recipient) => recipient !== '');
  // Do not echo the value, because it may be a secret key.
  if (!recipients.every((recipient) => /^age1[0-9a-z]{58,}$/.test(recipient))) {
    throw new ConfigurationError(
      '--backup-recipients must be a comma-separated list of age public keys (age1…). To print the public key of an identity file, run age-keygen -y FILE.',
    );
  }
  if (url === '' && recipients.length > 0) throw new ConfigurationError('--backup-recipients requires --backup-url.');
  try {
    const location = url === '' ? null : parseLocation(url, '--backup-url');
    if (location?.type === 'directory') validateDirectory(location.path, values);
    const given = { endpoint: values['backup-s3-endpoint'], region: values['backup-s3-region'] };
    const s3 = s3Options(given, location?.type === 's3' ? environment : {}, '--backup-s3');
    return { location, s3, intervalMs: values['backup-interval-ms'], retentionMs: values['backup-retention-ms'], recipients };
  } catch (error) {
    throw error instanceof SettingError ? new ConfigurationError(`${error.message}.`) : error;
  }
}

function validateDirectory(path: string, values: SettingValues): void {
  const fromData = relative(resolve(values['data-dir']), path);
  if (!isAbsolute(fromData) && !/^\.\.($|[\\/])/.test(fromData))
    throw new ConfigurationError('--backup-url is inside --data-dir, so both would be lost together. Use a directory on another disk.');
  if (values['backup-s3-endpoint'] !== '')
    throw new ConfigurationError('--backup-s3-endpoint is set, but --backup-url is a directory. Use s3://BUCKET/PREFIX as the URL.');
}
