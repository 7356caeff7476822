import { readFile, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { OperatorError, messageOf } from '../../operator-error';
import { parseProperties } from './java-properties';

const CONFIG_BYTES_MAX = 1024 * 1024;

export type Properties = readonly (readonly [key: string, value: string])[];

/** A zoo.cfg, merged with its dynamic configuration file. Passwords are removed. */
export interface ZooConfig {
  readonly file: string;
  readonly properties: Properties;
  /** The file that was read for a relative dynamicConfigFile, if ZooKeeper's working directory is unknown. */
  readonly assumedDynamicFile?: string;
}

/** @param workingDirectoryOf Returns the working directory of the server that writes its logs to a directory, or null if it is unknown. */
export async function readZooConfig(
  file: string,
  workingDirectoryOf: (logDirectory: string) => string | null = () => null,
): Promise<ZooConfig> {
  const properties = await readProperties(file);
  if (!properties.get('dataDir'))
    throw new OperatorError(`${file} has no dataDir setting; specify a zoo.cfg or a ZooKeeper data directory`);
  const dynamicFile = properties.get('dynamicConfigFile');
  if (dynamicFile === undefined) return { file, properties: withoutPasswords(properties) };
  const isRelative = !isAbsolute(dynamicFile);
  const directory = isRelative ? workingDirectoryOf(properties.get('dataLogDir') ?? properties.get('dataDir') ?? '') : null;
  // The directory may be a symbolic link, so ".." must be left to the operating system.
  const found = directory === null ? await originalOrCopy(file, dynamicFile) : `${directory}/${dynamicFile}`;
  for (const [key, value] of await readProperties(found)) if (/^(server|group|weight)\./.test(key)) properties.set(key, value);
  return { file, properties: withoutPasswords(properties), ...(isRelative && directory === null && { assumedDynamicFile: found }) };
}

/** A copy of a zoo.cfg still names the original dynamic file, so a copy of that file in the same directory is also accepted. */
async function originalOrCopy(file: string, dynamicFile: string): Promise<string> {
  const named = resolve(dirname(file), dynamicFile);
  const siblingFile = join(dirname(file), basename(dynamicFile));
  if (await exists(named)) return named;
  if (await exists(siblingFile)) return siblingFile;
  throw new OperatorError(`${file} has dynamicConfigFile=${dynamicFile}, which was not found; copy that file to ${siblingFile}`);
}

export function withoutPasswords(properties: Iterable<readonly [string, string]>): Properties {
  return Array.from(properties, ([key, value]) => [key, /password|secret/i.test(key) ? '' : value] as const);
}

export function valueOf(config: ZooConfig | null, key: string): string | undefined {
  return config?.properties.find(([name]) => name === key)?.[1];
}

function exists(file: string): Promise<boolean> {
  return stat(file).then(
    () => true,
    () => false,
  );
}

async function readProperties(file: string): Promise<Map<string, string>> {
  const unreadable = (error: unknown): never => {
    throw new OperatorError(`cannot read ZooKeeper's configuration: ${messageOf(error)}`);
  };
  const found = await stat(file).catch(unreadable);
  if (!found.isFile() || found.size > CONFIG_BYTES_MAX)
    throw new OperatorError(`${file} is not a configuration file; specify a zoo.cfg, which is a regular file of at most 1 MiB`);
  return parseProperties(await readFile(file).catch(unreadable), file);
}
