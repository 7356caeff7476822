import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { fetchedJars, fetchedZooKeeper, installedZooKeeper } from '../../cluster/zookeeper-jars';
import type { ForeignClient } from '../foreign-client';
import { cachedBuild, runBuildCommand } from '../build-cache';
import { compiledJava } from '../compiled-java';
import { pythonWith } from '../python-environment';
import { KAFKA_DIRECTORY, kafkaMessages, securedKafkaMessages } from './kafka/kafka-messages';
import { runProgram, type Program } from './run-program';
import { withSaslCluster } from './sasl-cluster';
import { shellSession } from './shell-session';

const HERE = join(repositoryRoot, 'test', 'clients', 'zookeeper');
/** Reduces startup time for short-lived JVMs. */
const SHORT_LIVED = '-XX:TieredStopAtLevel=1';

export const foreignClients: readonly ForeignClient[] = [
  {
    name: 'kazoo',
    quick: true,
    prepare() {
      const python = ['/usr/bin/python3', 'python3'].find((file) => spawnSync(file, ['-c', 'import kazoo']).status === 0);
      return python === undefined ? { missing: 'no Python with kazoo: apt-get install python3-kazoo' } : kazooWith(python);
    },
  },
  {
    name: "ZooKeeper's command line",
    quick: true,
    prepare: () => shellOf(installedZooKeeper()),
  },
  {
    name: 'kazoo, newest',
    quick: false,
    prepare() {
      const found = pythonWith(join(HERE, 'requirements.txt'));
      return 'missing' in found ? found : kazooWith(found.python);
    },
  },
  {
    name: 'kazoo 2.8',
    quick: false,
    prepare() {
      const found = pythonWith(join(HERE, 'requirements-old.txt'));
      return 'missing' in found ? found : kazooWith(found.python, 'kazoo_refusals.py');
    },
  },
  {
    name: "ZooKeeper's command line, newest",
    quick: false,
    prepare: () => shellOf(fetchedZooKeeper()),
  },
  { name: "ZooKeeper's Java client", quick: false, prepare: () => javaProgram('java-client', 'JavaClient') },
  { name: 'Curator', quick: false, prepare: () => javaProgram('curator-recipes', 'CuratorRecipes') },
  { name: 'node-zookeeper-client', quick: false, prepare: nodeClient },
  { name: 'go-zookeeper', quick: false, prepare: goClient },
  { name: 'Kafka 3.9', quick: false, prepare: () => kafka(false) },
  { name: 'Kafka 3.9 with SASL', quick: false, startsServers: true, prepare: () => kafka(true) },
  {
    name: "kazoo's SASL tests",
    quick: false,
    startsServers: true,
    prepare() {
      const found = pythonWith(join(HERE, 'requirements-sasl.txt'));
      const tests = 'missing' in found ? found : kazooWith(found.python, 'kazoo_sasl.py');
      return 'missing' in tests ? tests : { run: () => withSaslCluster(null, (cluster) => tests.run(cluster.zooKeeperEndpoints())) };
    },
  },
];

function kazooWith(python: string, program = 'kazoo_recipes.py'): ReturnType<ForeignClient['prepare']> {
  return runs((endpoints) => ({
    file: python,
    args: [join(HERE, program), ...endpoints],
  }));
}

function shellOf(found: ReturnType<typeof installedZooKeeper>): ReturnType<ForeignClient['prepare']> {
  return 'missing' in found ? found : { run: ([endpoint = '']) => shellSession(found.classPath, endpoint) };
}

function javaProgram(name: string, mainClass: string): ReturnType<ForeignClient['prepare']> {
  const found = fetchedZooKeeper();
  if ('missing' in found) return found;
  const classes = compiledJava(name, [join(HERE, 'java', `${name}.java`)], found.classPath);
  if ('missing' in classes) return classes;
  return runs((endpoints) => ({
    file: 'java',
    args: [SHORT_LIVED, '-cp', classes.classPath, mainClass, endpoints.join(',')],
  }));
}

function kafka(isSecured: boolean): ReturnType<ForeignClient['prepare']> {
  const found = fetchedJars('kafka', join(KAFKA_DIRECTORY, 'pom.xml'));
  if ('missing' in found) return found;
  const classes = compiledJava('kafka-messages', [join(KAFKA_DIRECTORY, 'kafka-messages.java')], found.classPath);
  if ('missing' in classes) return classes;
  if (isSecured) return { run: () => securedKafkaMessages(classes.classPath) };
  return { run: (endpoints, cluster) => kafkaMessages(classes.classPath, endpoints, cluster ?? null) };
}

function nodeClient(): ReturnType<ForeignClient['prepare']> {
  const manifest = join(HERE, 'node', 'package.json');
  const kept = cachedBuild('node-client', [manifest], (directory) => {
    cpSync(manifest, join(directory, 'package.json'));
    return runBuildCommand('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'], directory);
  });
  if ('missing' in kept) return kept;
  return runs((endpoints) => ({
    file: process.execPath,
    args: [join(HERE, 'node', 'recipes.cjs'), endpoints.join(',')],
    env: { NODE_PATH: join(kept.directory, 'node_modules') },
  }));
}

function goClient(): ReturnType<ForeignClient['prepare']> {
  const source = join(HERE, 'go');
  const files = ['go.mod', 'go.sum', 'main.go'].map((file) => join(source, file));
  const kept = cachedBuild('go-client', files, (directory) =>
    runBuildCommand('go', ['build', '-o', join(directory, 'recipes'), '.'], source),
  );
  if ('missing' in kept) return { missing: `${kept.missing} (apt-get install golang)` };
  return runs((endpoints) => ({ file: join(kept.directory, 'recipes'), args: [endpoints.join(',')] }));
}

function runs(program: (endpoints: readonly string[]) => Program): ReturnType<ForeignClient['prepare']> {
  return {
    run: async (endpoints) => {
      const { code, output } = await runProgram(program(endpoints));
      const oks = output.split('\n').filter((line) => line.startsWith('ok '));
      if (code !== 0 || oks.length === 0) throw new Error(`the client exited with ${code}:\n${output}`);
      return oks;
    },
  };
}
