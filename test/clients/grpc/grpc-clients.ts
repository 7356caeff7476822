import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import type { ForeignClient } from '../foreign-client';
import { cachedBuild, runBuildCommand } from '../build-cache';
import { pythonWith } from '../python-environment';
import { runProgram, type Program } from '../zookeeper/run-program';
import { refused } from './h2spec-expected-failures';
import { startInteropServer } from './interop-server';

const HERE = join(repositoryRoot, 'test', 'clients', 'grpc');
const H2SPEC = 'github.com/summerwind/h2spec/cmd/h2spec@v2.2.1+incompatible';
const CALLS_MIN = 20_000;
const SERVED_GRPC_CALLS = /^grove_requests_total\{.*protocol="grpc".*\} [1-9]/m;

/**
 * The gRPC interoperability cases that both the Go client and the Java client support. Features that Grove does not use are omitted:
 * custom_metadata, server_compressed_*, client_compressed_* with a probe, and Google's credentials, balancers and load reports.
 */
const cases = [
  'empty_unary',
  'large_unary',
  'client_streaming',
  'server_streaming',
  'ping_pong',
  'empty_stream',
  'timeout_on_sleeping_server',
  'cancel_after_begin',
  'cancel_after_first_response',
  'status_code_and_message',
  'special_status_message',
  'unimplemented_method',
  'unimplemented_service',
];

type Prepared = ReturnType<ForeignClient['prepare']>;

/** The official gRPC clients and an HTTP/2 conformance test. Each starts its own servers. */
export const grpcClients: readonly ForeignClient[] = [
  { name: 'h2spec', quick: true, startsServers: true, prepare: h2spec },
  { name: "gRPC's interoperability, Go", quick: true, startsServers: true, prepare: interopGo },
  { name: "gRPC's interoperability, Java", quick: false, startsServers: true, prepare: interopJava },
  { name: 'grpc-go, replicas restarted', quick: true, startsServers: true, prepare: restartsGo },
  { name: 'grpcio, replicas restarted', quick: false, startsServers: true, prepare: restartsPython },
];

function h2spec(): Prepared {
  const list = join(HERE, 'h2spec-expected-failures.ts');
  const kept = cachedBuild('h2spec', [], (directory) => runBuildCommand('go', ['install', H2SPEC], directory, { GOBIN: directory }));
  if ('missing' in kept) return kept;
  return {
    run: async () => {
      const cluster = await GroveCluster.start({ name: 'h2spec', replicas: 1 });
      const report = join(cluster.directory, 'h2spec.xml');
      const [host = '', port = ''] = cluster.endpoint(1).split(':');
      const { output } = await runProgram({ file: join(kept.directory, 'h2spec'), args: ['-h', host, '-p', port, '-j', report] });
      const results = resultsOf(readFileSync(report, 'utf8'));
      await cluster.close();
      const failed = results.filter(({ hasFailed }) => hasFailed).map(({ title }) => title);
      const unknown = failed.filter((title) => !refused.has(title));
      if (results.length < 100 || unknown.length > 0)
        throw new Error(`failures not listed in ${list}:\n${unknown.join('\n')}\n${output.slice(-2_000)}`);
      const passed = [...refused.keys()].filter((title) => !failed.includes(title));
      if (passed.length > 0) throw new Error(`cases listed in ${list} now pass:\n${passed.join('\n')}`);
      return [`ok ${results.length - failed.length} cases`, ...failed.map((title) => `refused ${title}: ${refused.get(title) ?? ''}`)];
    },
  };
}

/** Parses a JUnit XML report. */
function resultsOf(report: string): { readonly title: string; readonly hasFailed: boolean }[] {
  const found = report.matchAll(/<testcase package="([^"]*)" classname="([^"]*)"[^>]*>(\s*<(?:error|failure))?/g);
  return [...found].map(([, section = '', title = '', failure]) => ({
    title: `${section}: ${title.replaceAll(/&#34;|&quot;/g, '"')}`,
    hasFailed: failure !== undefined,
  }));
}

/** Builds a program from the module in `go/`. */
function goProgram(name: string): ReturnType<typeof cachedBuild> {
  const source = join(HERE, 'go');
  const files = [join(source, 'go.mod'), ...readdirSync(join(source, name)).map((file) => join(source, name, file))];
  const kept = cachedBuild(`grpc-go-${name}`, files, (directory) =>
    runBuildCommand('go', ['build', '-o', join(directory, name), `./${name}`], source),
  );
  return 'missing' in kept ? { missing: `${kept.missing} (apt-get install golang)` } : kept;
}

function interopGo(): Prepared {
  const kept = goProgram('interop');
  if ('missing' in kept) return kept;
  return { run: () => interop((port) => [{ file: join(kept.directory, 'interop'), args: [`127.0.0.1:${port}`, ...cases] }]) };
}

function interopJava(): Prepared {
  const pom = join(HERE, 'java', 'pom.xml');
  const fetch = ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', '-DincludeScope=runtime'];
  const kept = cachedBuild('grpc-java-interop', [pom], (directory) => runBuildCommand('mvn', [...fetch, `-DoutputDirectory=${directory}`]));
  if ('missing' in kept) return kept;
  const client = ['-XX:TieredStopAtLevel=1', '-cp', join(kept.directory, '*'), 'io.grpc.testing.integration.TestServiceClient'];
  // Only the Java client can send a gzip-compressed request.
  const all = [...cases, 'client_compressed_unary_noprobe'];
  const args = (port: number, name: string): string[] => [
    ...client,
    '--server_host=127.0.0.1',
    `--server_port=${port}`,
    '--use_tls=false',
    `--test_case=${name}`,
  ];
  return { run: () => interop((port) => all.map((name) => ({ file: 'java', args: args(port, name) }))) };
}

async function interop(programs: (port: number) => readonly Program[]): Promise<readonly string[]> {
  const server = await startInteropServer();
  try {
    for (const program of programs(server.port)) {
      const { code, output } = await runProgram(program);
      if (code !== 0) throw new Error(`${program.args.at(-1) ?? ''} exited with ${code}:\n${output}`);
    }
  } finally {
    await server.stop();
  }
  return cases.map((name) => `ok ${name}`);
}

function restartsGo(): Prepared {
  const kept = goProgram('restarts');
  return 'missing' in kept ? kept : { run: () => restarts(join(kept.directory, 'restarts'), []) };
}

function restartsPython(): Prepared {
  const found = pythonWith(join(HERE, 'python', 'requirements.txt'));
  return 'missing' in found ? found : { run: () => restarts(found.python, [join(HERE, 'python', 'restarts.py')]) };
}

/** Restarts every replica under client load and checks that no call fails. */
async function restarts(file: string, args: readonly string[]): Promise<readonly string[]> {
  const cluster = await GroveCluster.start({ name: 'restarts' });
  const client = spawn(file, [...args, String(CALLS_MIN), cluster.endpoints().join(',')], { stdio: ['pipe', 'pipe', 'inherit'] });
  cluster.closed.addEventListener('abort', () => client.kill('SIGKILL'));
  let output = '';
  client.stdout.setEncoding('utf8').on('data', (piece: string) => (output += piece));
  const ended = once(client, 'close');
  let isKept = true;
  try {
    // The client prints its first line after its first calls succeed.
    await Promise.race([once(client.stdout, 'data'), ended]);
    for (const id of cluster.ids) {
      await cluster.stopReplica(id);
      cluster.startReplica(id);
      await cluster.waitReady();
      // gRPC redials after a backoff of 1 s. Three restarts within it would leave the client without any connection.
      const metrics = async (): Promise<string> => (await fetch(cluster.httpUrl(id, '/metrics'))).text();
      await until(`the client uses replica ${id} again`, 30_000, async () => SERVED_GRPC_CALLS.test(await metrics()));
    }
    client.stdin.end();
    await ended;
    const { calls, failures } = JSON.parse(output.split('\n')[1] ?? '{}') as { calls?: number; failures?: Record<string, number> };
    if (calls === undefined || calls < CALLS_MIN || Object.keys(failures ?? {}).length > 0) throw new Error(`calls failed: ${output}`);
    isKept = false;
    return [`ok ${calls} calls over three restarts, none failed`];
  } finally {
    await cluster.close({ keepData: isKept });
  }
}
