/** The conformance driver for the TypeScript client. See ../README.md. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import type { ConnectArguments, HandleResults } from '../protocol';
import { coordinationHandlers } from './coordination';
import { reportOf, send, type Call } from './messages';
import { pipelineHandlers } from './pipeline';
import { queueHandlers } from './queues';
import { handles, recipeHandlers } from './recipes';
import { treeHandlers } from './tree';

interface Request {
  readonly id: number;
  readonly op: string;
  readonly client?: number;
  readonly handle?: number;
  readonly request?: number;
  readonly timeoutMs?: number;
}

const clients = new Map<number, Recipes>();
const running = new Map<number, AbortController>();
const timeouts = new Set<AbortSignal>();
const handlers: Partial<Record<string, (fields: never, call: Call) => Promise<unknown>>> = {
  ...treeHandlers,
  ...recipeHandlers,
  ...coordinationHandlers,
  ...queueHandlers,
  ...pipelineHandlers,
  close: (_, { grove }) => grove.close(),
};

function connect({ user, password = '', token, endpoints, ...options }: ConnectArguments): Promise<Recipes> {
  delete options.retryTimeoutMs;
  return connectRecipes({
    ...options,
    ...(endpoints.length > 0 && { endpoints }),
    ...(user !== undefined && { auth: [{ scheme: 'password', credential: `${user}:${password}` }] }),
    ...(token !== undefined && { auth: [{ scheme: 'bearer', credential: token }] }),
  });
}

async function execute(
  { id, op, client = 0, handle = 0, request = 0, timeoutMs, ...fields }: Request,
  cancel: AbortSignal,
): Promise<unknown> {
  if (op === 'cancel') return running.get(request)?.abort();
  if (op === 'connect') {
    const { states = false, ...options } = fields as ConnectArguments;
    const grove = await connect(options);
    grove.onState((state) => {
      if (states) send({ handle: id, event: 'state', state });
      if (state === 'EXPIRED') send({ handle: id, event: 'sessionLost' });
    });
    clients.set(id, grove);
    return { clusterId: grove.client.clusterId };
  }
  const method = handles.get(handle)?.[op as keyof HandleResults];
  if (method !== undefined) return method(fields as never);
  const [grove, handler] = [clients.get(client), handlers[op]];
  if (grove === undefined || handler === undefined) throw new Error(`unknown operation, client or handle in request ${id} (${op})`);
  if (timeoutMs === undefined) return handler(fields as never, { id, client, grove, signal: cancel });
  // AbortSignal.any holds its sources weakly, so the timeout signal must stay referenced until the call ends.
  const timeout = AbortSignal.timeout(timeoutMs);
  timeouts.add(timeout);
  return handler(fields as never, { id, client, grove, signal: AbortSignal.any([cancel, timeout]) }).finally(() =>
    timeouts.delete(timeout),
  );
}

async function respond(request: Request): Promise<void> {
  const { id, client = 0 } = request;
  const controller = new AbortController();
  running.set(id, controller);
  try {
    send({ id, result: (await execute(request, controller.signal)) ?? {} });
  } catch (error) {
    const report = reportOf(error, clients.get(client));
    // A read of a cache or discovery needs no session, so this code can only mean that it is closed.
    const isClosed = ['inspect', 'cached', 'instances'].includes(request.op) && report.name === 'SESSIONEXPIRED';
    send({ id, error: isClosed ? { ...report, name: 'CLOSED' } : report });
  } finally {
    running.delete(id);
  }
}

async function serve(): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) void respond(JSON.parse(line) as Request);
  await Promise.all([...clients.values()].map((grove) => grove.close()));
}

async function holdUntilInterrupted(options: ConnectArguments, path: string): Promise<void> {
  const grove = await connect(options);
  process.once('SIGINT', () => void grove.close({ waitForHoldersMs: 10_000 }));
  try {
    await grove.lock(path, async () => {
      send({ event: 'held' });
      await once(grove.closing, 'abort');
    });
  } catch (error) {
    if (!grove.closing.aborted) throw error;
  } finally {
    await grove.close();
  }
  send({ event: 'interrupted' });
  process.exitCode = 130;
}

const [mode, options = '', path = ''] = process.argv.slice(2);
void (mode === 'hold' ? holdUntilInterrupted(JSON.parse(options) as ConnectArguments, path) : serve());
