import type { ZooKeeperState } from '@grove/migration';
import { memberAddresses } from '../config/member-address';
import type { Source } from '../source/source';
import { assessConfig } from './assess-config';
import type { ServerConfig } from './assess-config';
import { assessData, assessEnsemble } from './assess-data';
import { Assessment, SEVERITIES } from './assessment';
import type { DataSurvey } from './data-survey';

/** Returns the Grove settings that match the first server, and the findings for all servers, most severe first. */
export async function assess(source: Source, state: ZooKeeperState, survey: DataSurvey): Promise<Assessment> {
  const result = new Assessment();
  const configs = await configsOf(source, state, result);
  const differing = new Set<string>();
  for (const [at, config] of configs.entries()) {
    const own = at === 0 ? result : new Assessment();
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

export async function configsOf(source: Source, state: ZooKeeperState, result: Assessment): Promise<ServerConfig[]> {
  const writers = await Promise.all(source.servers.map((server) => server.logWriters().catch(() => [])));
  if (source.configs.length === 0)
    result.find('warning', 'no-config', "ZooKeeper's settings were not checked; specify each server's zoo.cfg, or pass one with --config");
  if (writers.every((found) => found.length === 0))
    result.find(
      'warning',
      'jvm-properties',
      'No running ZooKeeper process is visible, so JVM properties were not checked. Look for -Djute.maxbuffer, -Djava.security.auth.login.config and -Dzookeeper.* (superDigest, skipACL, digestAlg, enforceQuota) in java.env or the service definition',
    );
  return source.servers.map((server, at) => {
    const config = server.config ?? source.sharedConfig;
    const member = state.membership?.members.find(({ id }) => id === state.servers[at]?.id);
    return {
      values: new Map([...(writers[at]?.[0]?.properties ?? []), ...(config?.properties ?? [])]),
      hasZooCfg: config !== null,
      memberPort: member === undefined ? undefined : memberAddresses(member.address).client?.port,
    };
  });
}
