import type { ZooKeeperState } from '../../zookeeper-state';
import { isLoopback, isWildcard, memberAddresses } from '../config/member-address';
import type { Source } from '../source/source';
import type { LogWriter } from '../source/source-server';
import { assessConfig, type ServerConfig } from './assess-config';
import { assessData, assessEnsemble } from './assess-data';
import { Assessment, SEVERITIES } from './assessment';
import type { DataSurvey } from './data-survey';
import { effectiveValues } from './server-settings';

/**
 * Returns the Grove settings that match the first server, and the findings for all servers, most severe first.
 *
 * @param isLive Whether the switch will be live. By default, it is if a ZooKeeper process is visible.
 */
export async function assess(source: Source, state: ZooKeeperState, survey: DataSurvey, isLive?: boolean): Promise<Assessment> {
  const result = new Assessment(isLive ?? (await writersOf(source)).some((found) => found.length > 0));
  const configs = await configsOf(source, state, result);
  const differing = new Set<string>();
  for (const [at, config] of configs.entries()) {
    const own = at === 0 ? result : new Assessment(result.isLive);
    assessConfig(config, survey, own);
    for (const { severity, topic, message } of own.findings) result.find(severity, topic, message);
    for (const { flag, value } of own.settings)
      if (result.settings.find((setting) => setting.flag === flag)?.value !== value) differing.add(flag);
  }
  if (differing.size > 0)
    result.find(
      'note',
      'servers-differ',
      `The settings are those of the first server. Other servers need other values for ${[...differing].join(', ')}; list such a server first to see them`,
    );
  assessData(survey, result);
  assessEnsemble(state, result);
  result.findings.sort((one, other) => SEVERITIES.indexOf(one.severity) - SEVERITIES.indexOf(other.severity));
  return result;
}

function writersOf({ servers }: Source): Promise<(readonly LogWriter[])[]> {
  return Promise.all(servers.map((server) => server.logWriters().catch(() => [])));
}

/** Returns the settings that are in effect on each server, and reports those that cannot be known. */
export async function configsOf(source: Source, state: ZooKeeperState, result: Assessment): Promise<ServerConfig[]> {
  const writers = await writersOf(source);
  if (source.sharedConfig === null && source.servers.some(({ config }) => config === null))
    result.blockLive(
      'no-config',
      "ZooKeeper's settings were not checked. Specify each server's zoo.cfg or --config, or check the settings yourself",
    );
  for (const { file, assumedDynamicFile } of source.configs)
    if (assumedDynamicFile !== undefined)
      result.blockLive(
        'no-config',
        `In ${file}, dynamicConfigFile is relative to ZooKeeper's working directory, which is unknown. Use an absolute path, or check that ZooKeeper reads ${assumedDynamicFile}`,
      );
  if (writers.every((found) => found.length === 0))
    result.blockLive(
      'jvm-properties',
      "No process that writes ZooKeeper's log is visible, so JVM properties were not checked. Read the files as ZooKeeper's user or as root, or look for -Djute.maxbuffer, -Djava.security.auth.login.config and -Dzookeeper.* (superDigest, skipACL, digestAlg, enforceQuota) in java.env or the service definition",
    );
  const members = state.membership?.members ?? [];
  const hosts = members.flatMap(({ address }) => memberAddresses(address).election.map(({ host }) => host));
  return source.servers.map((server, at) => {
    const config = server.config ?? source.sharedConfig;
    const id = state.servers[at]?.id;
    const values = effectiveValues(writers[at]?.[0]?.properties ?? [], config?.properties ?? [], result);
    return {
      values,
      hasZooCfg: config !== null,
      jaas: writers[at]?.[0]?.jaas,
      memberAddress: values.get(`server.${id}`) ?? members.find((member) => member.id === id)?.address,
      hasRemotePeers: members.length > 1 && hosts.some((host) => !isLoopback(host) && !isWildcard(host)),
      isLegacy: state.znode('/zookeeper/config') === null,
    };
  });
}
