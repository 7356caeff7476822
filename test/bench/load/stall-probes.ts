import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { registerProcess, unregisterProcess } from '../../cluster/reaper';
import { repositoryRoot } from '../../cluster/repository';
import { PROBE_INTERVAL_MS, StallProbe, type StallProbeOptions } from '../../cluster/stall-probe';
import type { Observations } from '../../cluster/stalls';
import { newestZooKeeper } from '../../cluster/zookeeper-jars';
import type { Protocol } from './job';

const JAVA_SOURCE = join(repositoryRoot, 'test', 'bench', 'load', 'java-generator', 'ZooKeeperStallProbe.java');
/** The Java probe is killed after this time, because ZooKeeper's client waits for a connection without a limit. */
const JAVA_MS_MAX = 120_000;

/** Starts the probe with the protocol's own client library. Returns a function that ends the probe and returns its observations. */
export async function startStallProbe(protocol: Protocol, options: StallProbeOptions): Promise<() => Promise<Observations>> {
  if (protocol !== 'grove') return startJava(options);
  const probe = await StallProbe.start(options);
  return async () => {
    const result = probe.result();
    await probe.close();
    return result;
  };
}

async function startJava(options: StallProbeOptions): Promise<() => Promise<Observations>> {
  const { root, endpoints, healthyEndpoints, bytesPerSecond = 0 } = options;
  const jars = newestZooKeeper();
  if ('missing' in jars) throw new Error(jars.missing);
  const args = [root, endpoints.join(','), healthyEndpoints[0], bytesPerSecond, PROBE_INTERVAL_MS].map(String);
  const child = spawn('java', ['-cp', jars.classPath, JAVA_SOURCE, ...args], { timeout: JAVA_MS_MAX });
  const { pid = 0 } = child;
  registerProcess(pid);
  child.once('exit', () => unregisterProcess(pid));
  let errors = '';
  child.stderr.on('data', (data: Buffer) => (errors += data.toString()));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error(`the Java probe exited: ${errors}`);
    return line.value;
  };
  await nextLine();
  return async () => {
    child.stdin.end();
    return JSON.parse(await nextLine()) as Observations;
  };
}
