import { constants, lstatSync, readFileSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { withoutPasswords, type Properties } from '../config/zoo-config';
import { parseJaasSection, type JaasSection } from './jaas-file';
import type { LogWriter } from './source-server';

const JVM_PROPERTY =
  /^-D(?:zookeeper\.(?!jute\.|znode\.container\.)|(?=jute\.maxbuffer=|java\.security\.auth\.login\.config=|znode\.container\.))([^=]+)=(.*)$/s;

/** Returns the processes that have a transaction log in `logDirectory`, or in its `version-2`, open for writing. */
export function findLogWriters(logDirectory: string): LogWriter[] {
  return orElse([], () => readdirSync('/proc'))
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => orElse([], () => readdirSync(`/proc/${pid}/fd`)).some((fd) => writesLog(`/proc/${pid}/fd/${fd}`, logDirectory)))
    .map((pid) => {
      const properties = [...releaseDefaults(pid), ...jvmProperties(orElse('', () => readFileSync(`/proc/${pid}/cmdline`, 'utf8')))];
      const jaas = orElse(null, () => jaasOf(pid, new Map(properties)));
      return { pid: Number(pid), properties, ...(jaas !== null && { jaas }) };
    });
}

/** From 3.10, the AdminServer is off by default. Only the name of the server's open jar shows its release. */
function releaseDefaults(pid: string): Properties {
  const files = orElse([], () => readdirSync(`/proc/${pid}/fd`)).map((fd) => orElse('', () => readlinkSync(`/proc/${pid}/fd/${fd}`)));
  return files.some((file) => /\/zookeeper-(?:3\.\d\d|[4-9]\.\d+)\.[^/]*\.jar$/.test(file)) ? [['admin.enableServer', 'false']] : [];
}

/** Reads the JAAS file by the path that the process sees, which may be relative or in a container. */
function jaasOf(pid: string, properties: ReadonlyMap<string, string>): JaasSection | null {
  const path = properties.get('java.security.auth.login.config')?.replace(/^=?(?:file:)?/, '');
  if (path === undefined) return null;
  const file = `/proc/${pid}/${path.startsWith('/') ? 'root' : 'cwd'}/${path}`;
  return statSync(file).isFile() ? parseJaasSection(readFileSync(file, 'utf8'), properties.get('sasl.serverconfig') ?? 'Server') : null;
}

/** Compares inodes instead of paths, because a process in a container sees the file at another path. */
function writesLog(descriptor: string, logDirectory: string): boolean {
  return orElse(false, () => {
    const name = /\/(log\.[0-9a-f]+)$/.exec(readlinkSync(descriptor))?.[1];
    // The permissions of the link reflect the mode in which the file was opened.
    if (name === undefined || (lstatSync(descriptor).mode & constants.S_IWUSR) === 0) return false;
    const opened = statSync(descriptor, { bigint: true });
    return [join(logDirectory, 'version-2', name), join(logDirectory, name)].some((file) => {
      const found = statSync(file, { bigint: true, throwIfNoEntry: false });
      return found?.dev === opened.dev && found.ino === opened.ino;
    });
  });
}

function jvmProperties(commandLine: string): Properties {
  const matches = commandLine.split('\0').map((argument) => JVM_PROPERTY.exec(argument));
  return withoutPasswords(matches.flatMap((match) => (match === null ? [] : [[match[1] ?? '', match[2] ?? ''] as const])));
}

/** A process may exit during the scan or belong to another user, and /proc may not exist. */
function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
