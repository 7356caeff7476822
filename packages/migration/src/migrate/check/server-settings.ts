import type { Properties } from '../config/zoo-config';
import type { Assessment } from './assessment';

/** Matches the keys that configure something Grove manages by itself or does not have, and that clients cannot observe. */
const INTERNAL_KEY = new RegExp(
  `^(?:${[
    String.raw`dataDir|dataLogDir|dynamicConfigFile|(?:server|group|weight)\..*|peerType|standaloneEnabled|initLimit|syncLimit|syncEnabled`,
    String.raw`electionAlg|electionPortBindRetry|cnxTimeout|quorumCnxnTimeoutMs|quorumListenOnAllIPs|connectToLearnerMasterLimit|tcpKeepAlive`,
    String.raw`leaderServes|observerMasterPort|oraclePath|(?:multiAddress|quorum|leader|learner|follower|observer|fastleader)\..*`,
    String.raw`snapCount|snapSizeLimitInKb|preAllocSize|txnLogSizeLimitInKb|commitLogCount|snapshotSizeFactor|(?:autopurge|snapshot|fsync)\..*`,
    String.raw`(?:datadir|db)\.autocreate|digest\.enabled|serializeLastProcessedZxid\.enabled|flushDelay|maxBatchSize|maxWriteQueuePollTime`,
    String.raw`globalOutstandingLimit|serverCnxnFactory|clientPortListenBacklog|(?:nio|netty|commitProcessor|jvm\.pause|log|root|jmx)\..*`,
    String.raw`max(?:GetChildren)?ResponseCacheSize|watchManagerName|extendedTypesEnabled|localSessionsUpgradingEnabled|jaasLoginRenew`,
    String.raw`fips-mode|(?:ssl|admin)\..*|sslQuorumReloadCertFiles|client\.certReload|(?:secureC|c)lientPortAddress`,
    String.raw`requireClientAuthScheme|enforce\.auth\.schemes`,
  ].join('|')})$`,
);

/** ZooKeeper reads these keys only from zoo.cfg. It turns each other key into the JVM property `zookeeper.KEY`. */
const FILE_KEY = new RegExp(
  `^(?:${[
    String.raw`(?:secureC|c)lientPort(?:Address)?|tickTime|maxClientCnxns|(?:min|max)SessionTimeout|localSessionsEnabled|reconfigEnabled`,
    String.raw`sslQuorum|portUnification|quorum\.auth\..*|metricsProvider\..*|server\..*`,
  ].join('|')})$`,
);
/** These JVM properties lack the prefix `zookeeper.`, so they have no effect in zoo.cfg. */
const JVM_KEY = /^(?:jute\.maxbuffer|java\.security\.auth\.login\.config|znode\.container\..*)$/;

/** Returns the settings that take effect, and reports the keys in zoo.cfg that do not. */
export function effectiveValues(jvm: Properties, zooCfg: Properties, result: Assessment): Map<string, string> {
  const ignored = zooCfg.map(([key]) => key).filter((key) => JVM_KEY.test(key));
  if (ignored.length > 0)
    result.find(
      'warning',
      'unknown-keys',
      `ZooKeeper reads these settings only as JVM properties, and ignores them in zoo.cfg: ${ignored.join(', ')}`,
    );
  return new Map([...jvm.filter(([key]) => !FILE_KEY.test(key)), ...zooCfg.filter(([key]) => !JVM_KEY.test(key))]);
}

/** Like Java's Integer.decode, which also accepts hexadecimal and octal numbers. */
function decodeInteger(text: string): number {
  const [, sign = '', hexadecimal, octal, decimal = ''] = /^([+-]?)(?:(?:0x|#)([0-9a-f]+)|(0[0-7]*)|([1-9]\d*))$/i.exec(text) ?? [];
  return parseInt(sign + (hexadecimal ?? octal ?? decimal), hexadecimal !== undefined ? 16 : octal !== undefined ? 8 : 10);
}

/** One server's zoo.cfg and JVM properties. Records which keys have been read, so that the others can be reported. */
export class ServerSettings {
  private readonly unread: Set<string>;

  constructor(
    private readonly values: ReadonlyMap<string, string>,
    private readonly result: Assessment,
  ) {
    this.unread = new Set(values.keys());
  }

  text(key: string): string | undefined {
    this.unread.delete(key);
    return this.values.get(key);
  }

  /** For the switches that Java's Boolean.parseBoolean reads, which is most. Compare `text` for those that need an exact value. */
  isOn(key: string, byDefault = false): boolean {
    return (this.text(key) ?? String(byDefault)).toLowerCase() === 'true';
  }

  /** Reports a value that is not a 32-bit integer, and treats it as absent. */
  integer(key: string): number | undefined {
    const text = this.text(key);
    if (text === undefined) return undefined;
    const isFileKey = FILE_KEY.test(key);
    const value = !isFileKey ? decodeInteger(text) : /^[+-]?\d+$/.test(text) ? Number(text) : NaN;
    if (value >= -(2 ** 31) && value < 2 ** 31) return value;
    const cause = `${key}=${text} is not an integer (a comment must be on its own line)`;
    if (!isFileKey) this.result.find('warning', 'invalid-values', `${cause}, so ZooKeeper uses its default`);
    else
      this.result.blockLive(
        'invalid-values',
        `${cause}, so ZooKeeper cannot have started with this zoo.cfg. Specify the file that it uses, or check the replicas' settings yourself`,
      );
    return undefined;
  }

  /** Returns the entries whose key matches. */
  matching(pattern: RegExp): (readonly [key: string, value: string])[] {
    return [...this.values.keys()].filter((key) => pattern.test(key)).map((key) => [key, this.text(key) ?? '']);
  }

  /** Returns the keys that have not been read and that are not known to be irrelevant. */
  unknownKeys(): string[] {
    return [...this.unread].filter((key) => !INTERNAL_KEY.test(key));
  }
}
