/** The everyday suite's program for Grove's TypeScript client. See paced-load.ts. */
import { createInterface } from 'node:readline';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';

const DATA = new Uint8Array(100);
const sessions: Recipes[] = [];
const changedAtMs: number[] = [];

function report(operation: string, session: number, startMs: number): void {
  process.stdout.write(`${operation} ${session} ${performance.now() - startMs}\n`);
}

async function open(endpoints: string[], session: number): Promise<Recipes> {
  const grove = await connectRecipes({ endpoints });
  for (const name of ['data', 'watched', 'lock']) await grove.client.create(`/${name}-${session}`, DATA);
  await grove.client.addWatch(`/watched-${session}`, () => report('watch', session, changedAtMs[session] ?? NaN));
  return grove;
}

async function run(operation: string, session: number): Promise<void> {
  const grove = sessions[(operation === 'watch' ? session + 1 : session) % sessions.length];
  if (grove === undefined) throw new RangeError(`there is no session ${session}`);
  const startMs = performance.now();
  if (operation === 'watch') {
    changedAtMs[session] = startMs;
    await grove.client.setData(`/watched-${session}`, DATA);
  } else if (operation === 'lock') {
    const hold = await grove.lock(`/lock-${session}`);
    report(operation, session, startMs);
    await hold.release();
  } else {
    await (operation === 'read' ? grove.client.getData(`/data-${session}`) : grove.client.setData(`/data-${session}`, DATA));
    report(operation, session, startMs);
  }
}

async function main([endpoints = '', count]: readonly string[]): Promise<void> {
  while (sessions.length < Number(count)) sessions.push(await open(endpoints.split(','), sessions.length));
  process.stdout.write('ready\n');
  for await (const line of createInterface(process.stdin)) {
    const [operation = '', session] = line.split(' ');
    void run(operation, Number(session));
  }
  process.exit(0);
}

void main(process.argv.slice(2));
