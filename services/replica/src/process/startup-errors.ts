/** Translates failures of the operating system at startup into the setting to correct. RocksDB reports their causes only as text. */
import { dirname, resolve } from 'node:path';
import type { Configuration } from '../configuration/configuration';
import { writeRemedy } from '../configuration/file-errors';

/** Puts the cause and the remedy before the message of an error that the operator can fix, and empties its stack trace. */
export function explainStartupError(error: unknown, configuration: Configuration): Error {
  if (!Error.isError(error)) return new Error(String(error));
  const remedy = listenRemedy(error.message, configuration) ?? diskRemedy(error, configuration);
  return remedy === null ? error : Object.assign(error, { message: `${remedy} (${error.message})`, stack: '' });
}

function listenRemedy(message: string, { listenHost, clientPort, peerPort, httpPort, zooKeeper }: Configuration): string | null {
  const [, port, reason = ''] = /cannot listen on .*?:(\d+): (.*)/s.exec(message) ?? [];
  if (port === undefined) return null;
  const { tlsPort, adminPort, rehearsalPort } = zooKeeper;
  const ports = {
    client: clientPort,
    peer: peerPort,
    http: httpPort,
    zookeeper: zooKeeper.port,
    'zookeeper-tls': tlsPort,
    'zookeeper-admin': adminPort,
    'zookeeper-rehearsal': rehearsalPort,
  };
  const [name = 'client'] = Object.entries(ports).find(([, each]) => each === Number(port)) ?? [];
  const flag = `--${name}-port`;
  if (reason.includes('EADDRINUSE')) {
    const user = name.startsWith('zookeeper') ? 'ZooKeeper or another replica' : 'another replica';
    return `port ${port} (${flag}) is in use, perhaps by ${user}. Stop that process (\`lsof -i :${port}\` shows it), or choose another ${flag}`;
  }
  if (reason.includes('EACCES'))
    return `this user may not listen on port ${port}. Set ${flag} to 1024 or above, or grant the capability CAP_NET_BIND_SERVICE`;
  if (!/EADDRNOTAVAIL|EAFNOSUPPORT|EINVAL|ENOTFOUND|EAI_/.test(reason)) return null;
  return `--listen-host '${listenHost}' is not an address of this machine. Use one local address without a port or scheme (see \`ip address\`), or 0.0.0.0 for all`;
}

function diskRemedy({ message, path }: NodeJS.ErrnoException, configuration: Configuration): string | null {
  const dataDir = resolve(configuration.dataDir);
  // Recovery explains a locked directory itself, because it may be the source.
  if (message.includes('is in use')) return null;
  if (/While lock file.*temporarily unavailable/.test(message))
    return `another process is using the data directory ${dataDir}. Stop it (\`lsof ${dataDir}/log/LOCK\` shows it), or give each replica its own --data-dir`;
  if (/EMFILE|Too many open files/.test(message))
    return 'the limit on open files is too low. Raise it with `ulimit -n`, or LimitNOFILE in systemd';
  if (message.includes('the data directory belongs to'))
    return `${dataDir} was created with other settings. If the cluster has never formed and you have just corrected a setting, start with an empty --data-dir. Otherwise it holds data: set --replica and --cluster to the values that it belongs to, or correct --data-dir`;
  const auditFile = configuration.audit?.file ?? null;
  if (auditFile !== null && message.includes('--audit-log')) return writeRemedy(message, auditFile, '--audit-log', dirname(auditFile));
  // Node.js names the file in `path`, and RocksDB in the message.
  const file = path ?? /IO error: .*?: (\S+): [^:]+$/.exec(message)?.[1] ?? (message.includes(dataDir) ? dataDir : null);
  if (file === null || !(resolve(file).startsWith(dataDir) || dataDir.startsWith(resolve(file)))) return null;
  return writeRemedy(message, file, '--data-dir', dataDir);
}
