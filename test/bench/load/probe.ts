import type { LoadConnection, ZnodeSet } from './connection';
import type { JobReport, ProbedWrite, ProbeJob, GeneratorCommand } from './job';
import { nowOfMachineMs } from './machine-clock';
import { connectTo } from './protocols';

const TICK_MS = 2;
const RECONNECT_MS = 10;
const FLOWS_MS_MAX = 60_000;
/** Maximum outstanding writes per connection. */
const IN_FLIGHT_MAX = 20_000;

/** Writes to every endpoint at a constant rate (open loop). Lost connections are reopened immediately. */
export async function probe(
  job: ProbeJob,
  report: (message: JobReport) => void,
  waitForCommand: (word: GeneratorCommand) => Promise<void>,
): Promise<JobReport> {
  const accepted = new Accepted(report);
  const probes = job.endpoints.map((endpoint) => new EndpointProbe({ ...job, endpoints: [endpoint] }, accepted));
  for (const one of probes) await one.connect();
  const beganMs = nowOfMachineMs();
  const perMs = job.writesPerSecond / probes.length / 1000;
  const timer = setInterval(() => {
    const elapsedMs = nowOfMachineMs() - beganMs;
    // Offset each endpoint's schedule, so that the endpoints do not all receive a write at the same moment.
    probes.forEach((one, n) => one.sendUpTo(Math.floor(elapsedMs * perMs + n / probes.length)));
  }, TICK_MS);
  // Wait until a write has succeeded on every endpoint, so that connection setup and JIT compilation are not measured.
  while (!probes.every((one) => one.flows)) {
    if (nowOfMachineMs() - beganMs > FLOWS_MS_MAX) throw new Error('no write was accepted before the fault');
    await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  }
  report({ type: 'probing' });
  await waitForCommand('next');
  accepted.faultMs = nowOfMachineMs();
  await waitForCommand('stop');
  clearInterval(timer);
  for (const one of probes) one.end();
  return { type: 'probed', accepted: accepted.writes };
}

class Accepted {
  readonly writes: ProbedWrite[] = [];
  /** Time at which the fault started. Only a successful write that was sent after this time counts as recovery. */
  faultMs = Infinity;
  private recovered = false;

  constructor(private readonly report: (message: JobReport) => void) {}

  add(sentMs: number, answeredMs: number): void {
    this.writes.push({ sentMs, answeredMs });
    if (this.recovered || sentMs <= this.faultMs) return;
    this.recovered = true;
    this.report({ type: 'recovered' });
  }
}

class EndpointProbe {
  private connection: LoadConnection | null = null;
  /** Send times of this connection's outstanding writes. */
  private sentMs: number[] = [];
  private ended = false;
  private sent = 0;
  /** Whether any write has succeeded. */
  flows = false;
  private readonly unary: boolean;
  private readonly znodes: ZnodeSet;

  constructor(
    private readonly job: ProbeJob,
    private readonly accepted: Accepted,
  ) {
    this.znodes = { paths: ['/probe/n0000'], data: Buffer.alloc(job.dataBytes, 'z') };
    this.unary = job.protocol === 'etcd' || job.protocol === 'grove-unary';
  }

  /** Connects, retrying until it succeeds. */
  async connect(): Promise<void> {
    while (!this.ended) {
      try {
        this.connection = await this.open();
        return;
      } catch {
        await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
      }
    }
  }

  /** Sends writes until the total reaches `due`. */
  sendUpTo(due: number): void {
    for (; this.sent < due; this.sent++) {
      if (this.unary) this.call();
      else if (this.connection !== null && this.sentMs.length < IN_FLIGHT_MAX) {
        this.connection.write(0);
        this.sentMs.push(nowOfMachineMs());
      }
    }
    if (!this.unary) this.connection?.flush();
  }

  end(): void {
    this.ended = true;
    this.connection?.drop();
    this.connection = null;
  }

  private accept(sentMs: number, answeredMs: number): void {
    this.flows = true;
    this.accepted.add(sentMs, answeredMs);
  }

  private open(): Promise<LoadConnection> {
    return new Promise((resolve, reject) => {
      const sentMs: number[] = [];
      let started = false;
      let lost = false;
      const events = {
        onResponses: (count: number, failures: number): void => {
          const answeredMs = nowOfMachineMs();
          const completedSentMs = sentMs.splice(0, count);
          // The callback does not identify which writes failed, so ignore the whole batch if any write in it failed.
          if (failures === 0) for (const sent of completedSentMs) this.accept(sent, answeredMs);
        },
        onLost: (error: Error): void => {
          if (lost) return;
          lost = true;
          reject(error);
          if (!started) return;
          this.connection?.drop();
          this.connection = null;
          void this.connect();
        },
      };
      connectTo(this.job, 0, this.znodes, events).then((connection) => {
        if (lost || this.ended) {
          connection.drop();
          return;
        }
        started = true;
        this.sentMs = sentMs;
        resolve(connection);
      }, reject);
    });
  }

  /** Makes each unary call on its own LoadConnection, so that a hung call does not block the others. */
  private call(): void {
    const sentMs = nowOfMachineMs();
    const events = {
      onResponses: (_count: number, failures: number): void => {
        if (failures === 0) this.accept(sentMs, nowOfMachineMs());
      },
      onLost: (): void => undefined,
    };
    void connectTo(this.job, 0, this.znodes, events).then((lane) => {
      lane.write(0);
      lane.flush();
    });
  }
}
