import { readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { pause, until } from '../cluster/until';
import { Application, type Command, type Reply } from '../migration/applications/application';
import { buildCurator, JVM } from '../migration/applications/applications';
import { insideCommand, startNodes } from './cluster/control';
import { manual } from './manual';
import { report, useNamespace } from './namespace';
import { throughForwardedPort } from './port-forward';

/** The manual's wait for the DNS caches. */
const DNS_CACHE_MS = 60_000;
/** The way back must start three pods and their JVMs within this time. */
const SESSION_TIMEOUT_MS = 30_000;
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

/** Runs a script in the manual's shell, beside its two port forwards. */
async function migrating(script: string): Promise<string> {
  const [toGrove, toZooKeeper] = step('Install Grove', 1).split('\n');
  expect(toGrove).toBe(manual('kubernetes', 'From your machine').trim());
  const definitions = step('Check the data').replace('migrate check', '');
  const output = await throughForwardedPort(
    namespace,
    `(set +e; ${toZooKeeper}) > forward.log 2>&1 &\nexec 2>&1\n${definitions}\n${script}`,
  );
  report(output);
  return output;
}

async function reportPauses(): Promise<void> {
  for (const [n, mark] of (await sendToAll('mark')).entries()) report(`${CLIENTS[n]?.servers}: pause ${mark['longestGapMs']} ms`);
}

/** Checks that the clients have kept their sessions and locks, and that their writes are being acknowledged. */
async function expectUndisturbed(): Promise<void> {
  expect(await sendToAll('identity')).toEqual(identities);
  for (const client of clients) {
    const before = await client.acknowledged();
    await until(`${client.name} writes`, SESSION_TIMEOUT_MS, async () => (await client.acknowledged()) > before);
  }
}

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
    kubectl cp ${realpathSync(dirname(jars))} client:/tmp/jars`);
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

test('the rehearsal and the switch keep their sessions and locks, through the Service and through the names of the pods', async () => {
  await run(`${step('Prepare ZooKeeper')}\n${step("If clients use the pods' names")}`);
  await Promise.all([run(step('Install Grove')), pause(DNS_CACHE_MS)]);
  await sendToAll('mark');
  const awaitForward = 'until grep -q Forwarding forward.log; do sleep 0.2; done';
  const output = await migrating([step('Check the data'), awaitForward, step('Rehearse'), `echo switch | ${step('Switch')}`].join('\n'));
  expect(output).toMatch(/Nothing blocks the switch.*ZooKeeper is fenced.*Switched/s);
  await pause(SESSION_TIMEOUT_MS + EXPIRY_MARGIN_MS);
  await reportPauses();
  await expectUndisturbed();
});

test('ZooKeeper cannot start again, or be unfenced', async () => {
  await run('kubectl scale statefulset zk --replicas=3');
  const exitCodes = '{.items[*].status.containerStatuses[0].lastState.terminated.exitCode}';
  await namespace.waitFor(`kubectl get pods --selector app=zk --output 'jsonpath=${exitCodes}'`, '1 1 1');
  await run('sh stop-zookeeper.sh');
  expect(await migrating('migrate unfence || echo "exit code $?"')).toMatch(/migrate back.*exit code 1$/s);
  await expectUndisturbed();
});

test('the cleanup removes the readers', async () => {
  await run(step('Clean up'));
  await namespace.waitFor("kubectl get pods --output name | grep -cE 'reader|zk'", '0');
  await expectUndisturbed();
});

test('the way back keeps the sessions, locks, watches and every acknowledged write', async () => {
  await run(step('Go back to ZooKeeper'));
  await sendToAll('mark');
  const output = await migrating(step('Go back to ZooKeeper', 1).replace('migrate back', 'echo switch | migrate back'));
  await reportPauses();
  expect(output).toMatch(/Returned: ZooKeeper is authoritative.*client port.*no differences.*8 of 8 imported sessions came back/s);
  // Without Grove, only ZooKeeper can be serving the clients.
  await run('helm uninstall grove --wait');
  await expectUndisturbed();
  for (const [n, audit] of (await sendToAll('audit')).entries()) report(`${CLIENTS[n]?.servers}: ${audit['acknowledged']} writes`);
  await sendToAll('exercise');
});
