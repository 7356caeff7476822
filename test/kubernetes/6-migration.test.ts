import { readFileSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { pause } from '../cluster/until';
import { Application, type Command, type Reply } from '../migration/applications/application';
import { buildCurator, JVM, SESSION_TIMEOUT_MS } from '../migration/applications/applications';
import { insideCommand, startNodes } from './cluster/control';
import { manual } from './manual';
import { report, useNamespace } from './namespace';
import { throughForwardedPort } from './port-forward';

/** The manual's wait for the DNS caches. */
const DNS_CACHE_MS = 60_000;
const EXPIRY_MARGIN_MS = 5_000;
/** Each client has its own chroot. */
const CLIENTS = [
  { name: 'service', servers: 'zk:2181' },
  { name: 'pods', servers: [0, 1, 2].map((ordinal) => `zk-${ordinal}.zk-headless:2181`).join(',') },
];

const namespace = useNamespace('migration');
const clients: Application[] = [];
let identities: Reply[];

const step = (heading: string, index = 0): string => manual('migrating-on-kubernetes', heading, index);
const run = (script: string): Promise<string> => namespace.run(script, { cwd: namespace.directory });
const sendToAll = (command: Command): Promise<Reply[]> => Promise.all(clients.map((client) => client.send(command)));
const zooKeeperShell = (args: string): string =>
  `kubectl exec client -- java ${JVM.join(' ')} -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.ZooKeeperMain -server zk:2181 ${args}`;

afterAll(() => Promise.all(clients.map((client) => client.stop())));

test('Curator clients run on a ZooKeeper StatefulSet', async () => {
  const curator = buildCurator();
  if ('missing' in curator) throw new Error(curator.missing);
  const [classes = '', jars = ''] = curator.classPath.split(delimiter);
  // With a second node, the readers must find the node of their volume.
  await startNodes(2);
  symlinkSync(join(repositoryRoot, 'deploy'), join(namespace.directory, 'deploy'));
  const input = readFileSync(join(__dirname, 'zookeeper.yaml'), 'utf8').replaceAll('NAMESPACE', namespace.name);
  await namespace.run('kubectl create --filename -', { input });
  await run(`kubectl rollout status statefulset zk --timeout=5m
    kubectl wait --for=condition=Ready pod/client
    kubectl cp ${classes} client:/tmp/classes
    kubectl cp ${dirname(jars)} client:/tmp/jars`);
  for (const { name, servers } of CLIENTS) {
    await run(zooKeeperShell(`create /${name}`));
    const java = `java ${JVM.join(' ')} -cp '/tmp/classes:/tmp/jars/*' CuratorApplication ${servers}/${name} ${SESSION_TIMEOUT_MS}`;
    const command = insideCommand(namespace.script(`kubectl exec --stdin client -- ${java}`));
    clients.push(new Application(name, command, join(namespace.directory, `${name}.log`)));
  }
  await sendToAll('start');
  identities = await sendToAll('identity');
  expect(identities).toMatchObject(CLIENTS.map(() => ({ 'latch of the holder': '[isLeader]', 'rival has the lock': 'false' })));
});

test('the switch keeps their sessions, locks and writes, through the Service and through the names of the pods', async () => {
  await sendToAll('mark');
  await run(`${step('Prepare ZooKeeper')}\n${step("If clients use the pods' names")}`);
  await Promise.all([run(step('Install Grove')), pause(DNS_CACHE_MS)]);
  expect(step('Install Grove', 1)).toBe(manual('kubernetes', 'From your machine'));
  const script = [step('Check the data'), step('Switch'), `echo switch | ${step('Switch', 1)}`, step('Switch', 2)].join('\n');
  const output = await throughForwardedPort(namespace, script);
  report(output);
  expect(output).toContain('Switched');

  await pause(SESSION_TIMEOUT_MS + EXPIRY_MARGIN_MS);
  expect(await sendToAll('identity')).toEqual(identities);
  const marks = await sendToAll('mark');
  for (const [n, audit] of (await sendToAll('audit')).entries()) {
    report(`${CLIENTS[n]?.servers}: ${audit['acknowledged']} writes, pause ${marks[n]?.['longestGapMs']} ms`);
  }
});

test('the cleanup removes the readers, and the watches and locks still work', async () => {
  await run(step('Clean up'));
  expect(await run('kubectl get pods --output name')).not.toMatch(/reader|zk/);
  expect(await sendToAll('identity')).toEqual(identities);
  await sendToAll('exercise');
});

test('the way back starts ZooKeeper with the data from before the switch', async () => {
  await Promise.all(clients.map((client) => client.stop()));
  await run(`${step('Go back to ZooKeeper')}\n${step('Go back to ZooKeeper', 1)}\nkubectl rollout status statefulset zk --timeout=5m`);
  // `exercise` has changed this znode in Grove.
  expect(await run(zooKeeperShell('get /service/curator/watched/data'))).toMatch(/^0$/m);
});
