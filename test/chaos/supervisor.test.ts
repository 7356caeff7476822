import { Supervisor } from './supervisor';

const STARTING = '{"message":"starting"}\n';

/** A cluster of one fake process. */
class FakeCluster {
  readonly ids = [1];
  state: 'running' | 'paused' | 'stopped' = 'running';
  log = STARTING;

  isRunning = (): boolean => this.state !== 'stopped';
  readLog = (): string => this.log;
  allowExit = (): void => undefined;
  unexpectedExit = (): null => null;
  pause = (): void => void (this.state = this.isRunning() ? 'paused' : 'stopped');
  resume = (): void => void (this.state = this.isRunning() ? 'running' : 'stopped');

  startReplica(): void {
    this.state = 'running';
    this.log += STARTING;
  }

  kill(): Promise<void> {
    this.state = 'stopped';
    return Promise.resolve();
  }

  exit(reason: string): void {
    this.state = 'stopped';
    this.log += reason.startsWith('abort: ') ? `${reason}\n` : `{"message":"fatal: ${reason}"}\n`;
  }
}

let cluster: FakeCluster;
let supervisor: Supervisor;
let violations: string[];

beforeEach(() => {
  jest.useFakeTimers();
  cluster = new FakeCluster();
  violations = [];
  supervisor = new Supervisor(cluster, (violation) => violations.push(violation));
});

afterEach(() => {
  supervisor.close();
  jest.useRealTimers();
});

function settledState(): string {
  jest.advanceTimersByTime(5_000);
  return cluster.state;
}

test('a replica runs only after all overlapping kills and pauses are healed', async () => {
  const resume = supervisor.pause([1]);
  const restartFirst = await supervisor.kill([1]);
  const restartSecond = await supervisor.kill([1]);
  const states = [restartFirst, restartSecond, resume].map((heal) => {
    heal();
    return settledState();
  });
  expect(states).toEqual(['stopped', 'paused', 'running']);
  expect(violations).toEqual([]);
});

test.each([
  ['without a disk fault', false, 'disk failure', 1],
  ['because of a disk fault', true, 'disk failure', 0],
  ['with an exception during a disk fault', true, 'uncaught exception', 1],
  ['with an abort of V8 during a disk fault', true, 'abort: Lazy deopt', 1],
])('restarts a replica that exits %s', (_, isAllowed, reason, reports) => {
  if (isAllowed) supervisor.allowExit([1]);
  const hasStopped = supervisor.watchStop(1);
  cluster.exit(reason);
  expect(settledState()).toBe('running');
  expect(hasStopped()).toBe(true);
  expect(violations).toHaveLength(reports);
});

test('a healed disk fault explains the exit of the process that saw it, but not of the next process', () => {
  supervisor.allowExit([1])();
  for (const reports of [0, 1]) {
    cluster.exit('disk failure');
    settledState();
    expect(violations).toHaveLength(reports);
  }
});
