import { usageError } from '../../operator-error';

/** The paths of a server's files, on the host that has them. */
export interface ServerPaths {
  /** A zoo.cfg or a data directory. */
  readonly path: string;
  readonly logDirectory: string | null;
}

/** A SERVER argument: `[HOST:]PATH[,LOGDIR]`. */
export interface ServerName extends ServerPaths {
  readonly text: string;
  /** Null for local files. Contains no character that a shell interprets, and does not start with a hyphen. */
  readonly host: string | null;
}

export function parseServerName(text: string): ServerName {
  const [, host = null, paths = ''] = /^(?:([^./][^:]*):)?(.*)$/s.exec(text) ?? [];
  if (host !== null && !/^\w[\w.@/-]*$/.test(host))
    throw usageError(`invalid host in "${text}"; use letters, digits and . _ - @ /, or start a local path that contains a colon with ./`);
  const [path = '', logDirectory = null, ...more] = paths.split(',');
  if (path === '' || logDirectory === '' || more.length > 0)
    throw usageError(`invalid server "${text}"; expected [HOST:]PATH[,LOGDIR], with a separate argument for each server`);
  if (host !== null && /^\d+$/.test(path))
    throw usageError(
      `"${text}" is a network address, but grove migrate reads files; specify the server's zoo.cfg, as in ${host}:/conf/zoo.cfg`,
    );
  return { text, host, path, logDirectory };
}
