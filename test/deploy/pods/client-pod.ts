import { fork, type ChildProcess } from 'node:child_process';
import type { LoadOrder, LoadReport } from './load-report';
import type { FakeKubernetes } from './fake-kubernetes';
import { Sandbox } from './sandbox';

/** A pod that runs the load-generating clients. */
export class ClientPod {
  private constructor(
    private readonly sandbox: Sandbox,
    private readonly program: ChildProcess,
  ) {}

  /** Resolves after every client has received a response. */
  static async start(kubernetes: FakeKubernetes, program: string, endpoints: readonly string[]): Promise<ClientPod> {
    const sandbox = await Sandbox.make(kubernetes.bridge, kubernetes.sandboxOf('clients'));
    const [execPath = '', ...launcher] = sandbox.launcher;
    const child = fork(program, endpoints, {
      execPath,
      execArgv: [...launcher, process.execPath],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const pod = new ClientPod(sandbox, child);
    await pod.nextReply();
    return pod;
  }

  async order(order: Exclude<LoadOrder, 'report'>): Promise<void> {
    await this.request(order);
  }

  async report(): Promise<readonly LoadReport[]> {
    return (await this.request('report')) as readonly LoadReport[];
  }

  stop(): void {
    this.program.kill('SIGKILL');
    this.sandbox.close();
  }

  private request(order: LoadOrder): Promise<unknown> {
    this.program.send(order);
    return this.nextReply();
  }

  private nextReply(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const ended = (): void => reject(new Error('the client process exited'));
      this.program.once('exit', ended);
      this.program.once('message', (message) => {
        this.program.off('exit', ended);
        resolve(message);
      });
    });
  }
}
