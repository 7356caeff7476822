import { stat } from 'node:fs/promises';
import { isAbsolute } from 'node:path';
import { ServerDirectories } from '../../writing/server-directories';
import { localServerFiles } from '../../local-server-files';
import { OperatorError, messageOf, usageError } from '../../operator-error';
import { readZooConfig, valueOf, type ZooConfig } from '../config/zoo-config';
import { findLogWriters } from './log-writers';
import { probePort } from './probe-port';
import { queryServedZxid, servesZooKeeper } from './served-zxid';
import type { ServerPaths } from './server-name';
import type { SourceServer } from './source-server';

export async function openLocalServer({ path, logDirectory }: ServerPaths): Promise<SourceServer> {
  const found = await stat(path).catch((error: unknown) => {
    throw new OperatorError(`${messageOf(error)}; specify a zoo.cfg or a ZooKeeper data directory that this user can read`);
  });
  const config = found.isDirectory() ? null : await readZooConfig(path, workingDirectoryOf);
  if (config !== null && logDirectory !== null)
    throw usageError(`${path} is a configuration file, so it takes no log directory; pass each server as a separate argument`);
  const dataDir = directoryOf(config, 'dataDir') ?? path;
  const dataLogDir = directoryOf(config, 'dataLogDir') ?? logDirectory ?? dataDir;
  const files = await localServerFiles({ dataDir, dataLogDir, label: path });
  const directories = new ServerDirectories(files);
  return {
    files,
    config,
    logWriters: () => Promise.resolve(findLogWriters(dataLogDir)),
    probe: probePort,
    servedZxid: queryServedZxid,
    servesZooKeeper,
    fences: () => directories.fences(),
    whyUnwritable: () => directories.whyUnwritable(),
    apply: (change) => directories.apply(change),
    close: () => undefined,
  };
}

function workingDirectoryOf(logDirectory: string): string | null {
  const [writer] = findLogWriters(logDirectory);
  return writer === undefined ? null : `/proc/${writer.pid}/cwd`;
}

function directoryOf(config: ZooConfig | null, key: string): string | undefined {
  const directory = valueOf(config, key);
  if (config === null || directory === undefined || isAbsolute(directory)) return directory;
  if (/^["']/.test(directory))
    throw new OperatorError(`${config.file}: ${key}=${directory} has quotes, which ZooKeeper reads as part of the path; remove them`);
  throw new OperatorError(
    `${config.file}: ${key}=${directory} is relative to ZooKeeper's working directory, which is unknown; specify the data directory instead, and pass this file with --config`,
  );
}
