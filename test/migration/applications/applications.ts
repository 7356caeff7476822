import { join } from 'node:path';
import { compiledJava } from '../../clients/compiled-java';
import { BROKERS, KAFKA_DIRECTORY, startBroker } from '../../clients/zookeeper/kafka/kafka-messages';
import { freePorts } from '../../cluster/ports';
import { repositoryRoot } from '../../cluster/repository';
import type { ServerProcess } from '../../cluster/server-process';
import { fetchedJars, fetchedZooKeeper, type ClassPath } from '../../cluster/zookeeper-jars';
import { Application } from './application';

const HERE = join(repositoryRoot, 'test', 'migration', 'applications');
const SOLR = join(HERE, 'solr');
const SOLR_NODES = 2;
const STOP_MS = 30_000;
export const JVM = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** Solr's chroot. It must exist before Solr starts. */
export const SOLR_ROOT = '/solr';
/** The session timeout of Kafka by default, which Curator and Solr's nodes use too. */
export const SESSION_TIMEOUT_MS = 18_000;
/** The longest session timeout that ZooKeeper grants by default. Solr's client requests more. */
export const SESSION_TIMEOUT_MAX_MS = 40_000;

export interface ClassPaths {
  readonly curator: string;
  readonly kafka: string;
  readonly solr: string;
}

/** Downloads and compiles the applications, once. */
export function buildApplications(): ClassPaths | { readonly missing: string } {
  const curator = buildCurator();
  if ('missing' in curator) return curator;
  const kafka = build('kafka-application', HERE, fetchedJars('kafka', join(KAFKA_DIRECTORY, 'pom.xml')));
  if ('missing' in kafka) return kafka;
  const solr = build('solr-application', SOLR, fetchedJars('solr', join(SOLR, 'pom.xml')));
  return 'missing' in solr ? solr : { curator: curator.classPath, kafka: kafka.classPath, solr: solr.classPath };
}

export function buildCurator(): ClassPath {
  return build('curator-application', HERE, fetchedZooKeeper());
}

function build(name: string, directory: string, jars: ClassPath): ClassPath {
  const sources = [join(HERE, 'application.java'), join(directory, `${name}.java`)];
  // The Kubernetes test runs an application on the JRE of Debian's ZooKeeper package.
  return 'missing' in jars ? jars : compiledJava(name, sources, jars.classPath, ['--release', '17']);
}

/** Two Kafka brokers with a producer and a consumer, two SolrCloud nodes with a client, and a Curator program. */
export class Applications {
  private constructor(
    readonly curator: Application,
    readonly kafka: Application,
    readonly solr: Application,
    private readonly brokers: readonly ServerProcess[],
  ) {}

  /** Starts the processes. Each application connects when it receives the command `start`. */
  static async launch(classPaths: ClassPaths, endpoints: readonly string[], directory: string): Promise<Applications> {
    const [brokerPorts, solrPorts] = [await freePorts(BROKERS), await freePorts(SOLR_NODES)];
    const launch = (name: string, classPath: string, options: readonly string[], args: readonly (string | number)[]): Application =>
      new Application(
        name,
        ['java', ...JVM, ...options, '-cp', classPath, `${name}Application`, ...args.map(String)],
        join(directory, `${name}.log`),
      );
    const zooKeeper = endpoints.join(',');
    const kafkaLog = `-Dlog4j.configuration=file:${join(KAFKA_DIRECTORY, 'log4j.properties')}`;
    const solrArgs = [zooKeeper, SOLR_ROOT, SESSION_TIMEOUT_MS, SOLR, join(directory, 'solr'), ...solrPorts];
    return new Applications(
      launch('Curator', classPaths.curator, [], [zooKeeper, SESSION_TIMEOUT_MS]),
      launch('Kafka', classPaths.kafka, [kafkaLog], [brokerPorts.map((port) => `127.0.0.1:${port}`).join(',')]),
      launch('Solr', classPaths.solr, ['-Dlog4j2.level=WARN'], solrArgs),
      brokerPorts.map((port, n) => startBroker(join(directory, `broker-${n + 1}`), n + 1, port, endpoints, classPaths.kafka, false)),
    );
  }

  get all(): readonly Application[] {
    return [this.curator, this.kafka, this.solr];
  }

  async stop(): Promise<void> {
    await Promise.all([...this.all.map((each) => each.stop()), ...this.brokers.map((broker) => broker.stop('SIGKILL', STOP_MS))]);
  }
}
