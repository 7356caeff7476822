/**
 * Runs the timeliness checks in a thread of their own. The workloads can keep the main thread busy for 200 ms per event loop iteration, and
 * a failover takes many iterations, so a client on that thread would measure its own delay.
 */
import { once } from 'node:events';
import { isMainThread, MessageChannel, parentPort, Worker, type MessagePort } from 'node:worker_threads';
import { startTimelinessCheck, type TimelinessCheck, type TimelinessOptions } from './timeliness';

/** On `port`, the thread sends `observeMs` once the check has started, and the violations after it has received the number of faults. */
interface Request {
  readonly options: TimelinessOptions;
  readonly port: MessagePort;
}

type Reply<T> = { readonly value: T } | { readonly error: string };

let thread: Worker | undefined;

export async function startTimelinessCheckInThread(options: TimelinessOptions): Promise<TimelinessCheck> {
  thread ??= new Worker(__filename);
  const { port1: ownPort, port2: port } = new MessageChannel();
  thread.postMessage({ options, port } satisfies Request, [port]);
  return {
    observeMs: await receive<number>(ownPort),
    finish(faults) {
      ownPort.postMessage(faults);
      return receive<string[]>(ownPort).finally(() => ownPort.close());
    },
  };
}

async function receive<T>(port: MessagePort): Promise<T> {
  const [reply] = (await once(port, 'message')) as [Reply<T>];
  if ('error' in reply) throw new Error(reply.error);
  return reply.value;
}

async function serve({ options, port }: Request): Promise<void> {
  try {
    const check = await startTimelinessCheck(options);
    port.postMessage({ value: check.observeMs });
    const [faults] = (await once(port, 'message')) as [number];
    port.postMessage({ value: await check.finish(faults) });
  } catch (error) {
    port.postMessage({ error: error instanceof Error ? error.message : String(error) });
  }
}

if (!isMainThread) parentPort?.on('message', (request: Request) => void serve(request));
