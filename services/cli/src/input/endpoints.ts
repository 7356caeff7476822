import { splitEndpoints } from '@grove/typescript';
import { cleanSetting } from '@grove/platform/setting-text';
import { formatError, usageError } from '../errors/cli-error';
import { addressMistake } from './address-mistake';

/** Parses --endpoints and --chroot. The rules are those of the client library, but an endpoint needs a port. `/` means no chroot. */
export function parseEndpoints(text: string, chrootOption: string | undefined): { endpoints: string[]; chroot: string } {
  const entries = cleanSetting(text)
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
  if (entries.length === 0) throw usageError('--endpoints requires at least one host:port');
  for (const entry of entries) {
    const port = Number(/^(?:\[[0-9a-fA-F:.]+\]|[^:[\]\s/]+):(\d{1,5})(?:\/|$)/.exec(entry)?.[1] ?? 0);
    const scheme = /^\w+:\/\//.exec(entry)?.[0];
    if (scheme !== undefined)
      throw usageError(
        `invalid endpoint "${entry}"; expected host:port, so remove ${scheme}${scheme.endsWith('s://') ? ' and pass --tls' : ''}`,
      );
    const mistake = addressMistake(entry.replace(/\/.*/, ''));
    if (mistake !== null) throw usageError(`invalid endpoint "${entry}"; expected host:port, so ${mistake}`);
    if (port < 1 || port > 65_535) throw usageError(`invalid endpoint "${entry}"; expected host:port (for example 127.0.0.1:7411)`);
  }
  // An unset variable in a script must not select the whole tree.
  if (chrootOption === '') throw usageError('--chroot is empty; pass a path, or / for no chroot');
  try {
    const { endpoints, chroot } = splitEndpoints(entries, chrootOption);
    // The library ignores `/`, but a user who passes it expects full paths.
    if (chrootOption === '/' && chroot !== null) throw new Error(`the chroot ${chroot.path} of the endpoints conflicts with the chroot /`);
    return { endpoints, chroot: chroot?.path ?? '/' };
  } catch (error) {
    throw usageError(`${formatError(error)} (check --endpoints and --chroot, or GROVE_ENDPOINTS and GROVE_CHROOT)`);
  }
}
