import { existsSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { hasOnlyHardwareKeys, parseRecipients } from '@grove/backup/continuous/format/recipients';
import { SettingError, parseLocation, s3Options, type Location, type S3Options } from '@grove/backup/continuous/storage/location';
import { cleanSetting } from '@grove/platform/setting-text';
import type { Environment } from './command-line';
import { ConfigurationError } from './configuration-error';
import { optionsOf, type Options } from './setting-options';
import type { SettingValues } from './settings';

export interface BackupSettings extends Options<'backup'> {
  /** Null if continuous backup is disabled. `grove-replica recover` uses `s3` even then. */
  readonly location: Location | null;
  readonly s3: S3Options;
  /** The replica's data directory, which records that a backup directory has been used. */
  readonly dataDir: string;
  /** The age public keys to encrypt to. Empty if encryption is disabled. */
  readonly recipients: readonly string[];
  /** The causes and remedies of settings that work, but may not be what the operator meant. */
  readonly warnings: readonly string[];
}

/** Matches the start of a URL without its scheme, or of a path that a shell was meant to process. */
const NOT_A_PATH = /^(?:[~"']|s3[.-][^/]*\.|[^/\\]*:)/;

export function backupSettings(values: SettingValues, environment: Environment): BackupSettings {
  const url = cleanSetting(values['backup-url']);
  const dataDir = resolve(values['data-dir']);
  try {
    const recipients = parseRecipients(values['backup-recipients']);
    if (url === '' && recipients.length > 0) throw new SettingError('--backup-recipients requires --backup-url');
    const location = url === '' ? null : parseLocation(url, '--backup-url');
    const overrides = { endpoint: cleanSetting(values['backup-s3-endpoint']), region: values['backup-s3-region'] };
    if (location?.type === 'directory') {
      if (overrides.endpoint !== '')
        throw new SettingError('--backup-s3-endpoint is set, but --backup-url is a directory. Use s3://BUCKET/PREFIX as the URL');
      validateDirectory(url, location.path, dataDir);
    }
    const s3 = s3Options(overrides, location?.type === 's3' ? environment : {}, '--backup-s3');
    return { location, s3, dataDir, ...optionsOf(values, 'backup'), recipients, warnings: warningsAbout(url, location, recipients) };
  } catch (error) {
    throw error instanceof SettingError ? new ConfigurationError(`${error.message}.`) : error;
  }
}

function validateDirectory(url: string, path: string, dataDir: string): void {
  const fromData = relative(dataDir, path);
  if (!isAbsolute(fromData) && !/^\.\.($|[\\/])/.test(fromData))
    throw new SettingError('--backup-url is inside --data-dir, so both would be lost together. Use a directory on another disk');
  if (isNewRelativePath(url) && NOT_A_PATH.test(url)) {
    throw new SettingError(
      '--backup-url is neither an S3 URL nor an existing directory. Use s3://BUCKET/PREFIX, or a path that starts with / or ./',
    );
  }
}

/** Such a path looks like BUCKET/PREFIX, unlike one that starts at an existing directory such as `.`. */
function isNewRelativePath(url: string): boolean {
  return !isAbsolute(url) && !url.startsWith('file:///') && !existsSync(url.replace(/[\\/].*/, ''));
}

function warningsAbout(url: string, location: Location | null, recipients: readonly string[]): string[] {
  const warnings: string[] = [];
  if (location?.type === 'directory' && isNewRelativePath(url))
    warnings.push(
      `--backup-url is a relative path, so the backup goes to the new directory ${location.path}. For a bucket, use s3://BUCKET/PREFIX`,
    );
  if (hasOnlyHardwareKeys(recipients))
    warnings.push('--backup-recipients has only hardware keys, with which Grove cannot decrypt the backup. Add a key from age-keygen');
  return warnings;
}
