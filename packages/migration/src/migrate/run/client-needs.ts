import type { ZooKeeperState } from '../../zookeeper-state';
import { configsOf } from '../check/assess';
import { assessConfig } from '../check/assess-config';
import { Assessment, type Setting } from '../check/assessment';
import type { DataSurvey } from '../check/data-survey';
import { isWildcard, memberAddresses } from '../config/member-address';
import type { JaasSection } from '../source/jaas-file';
import type { Source } from '../source/source';

/** What the clients of one ZooKeeper server need from the replica that replaces it. */
export interface ServerNeeds {
  readonly label: string;
  /** The host in the server's `server.N` line, or null. */
  readonly host: string | null;
  /** The address on which the server listens for clients. Empty for all interfaces, and null if it is unknown. */
  readonly listenHost: string | null;
  /** The settings that `grove migrate check` prints if this server is listed first. */
  readonly settings: readonly Setting[];
  /** The server's JVM properties and zoo.cfg. */
  readonly values: ReadonlyMap<string, string>;
  readonly jaas: JaasSection | null;
}

export interface ClientNeeds {
  readonly servers: readonly ServerNeeds[];
  readonly data: Pick<DataSurvey, 'saslNames' | 'sessions'>;
}

export async function clientNeeds(source: Source, state: ZooKeeperState, survey: DataSurvey): Promise<ClientNeeds> {
  const configs = await configsOf(source, state, new Assessment());
  const servers = configs.map((config, at): ServerNeeds => {
    const { values, hasZooCfg } = config;
    const assessment = new Assessment();
    assessConfig(config, survey, assessment);
    const { election } = memberAddresses(state.membership?.members.find(({ id }) => id === state.servers[at]?.id)?.address ?? '');
    const bound = assessment.settings.find(({ flag }) => flag === '--listen-host')?.value;
    return {
      label: source.servers[at]?.files.label ?? '',
      host: election.find(({ host }) => !isWildcard(host))?.host ?? null,
      listenHost: bound ?? (hasZooCfg ? '' : null),
      settings: assessment.settings,
      values,
      jaas: config.jaas ?? null,
    };
  });
  return { servers, data: survey };
}

/** Returns the value that the server needs for a flag: `true` for a switch or a file, and undefined if the flag is not needed. */
export function neededValue({ settings }: ServerNeeds, flag: string): string | undefined {
  const setting = settings.find((each) => each.flag === `--${flag}`);
  return setting === undefined ? undefined : setting.placeholder === true ? 'true' : (setting.value ?? 'true');
}
