/**
 * A job scheduler. Every process is a worker, and the elected leader also assigns the jobs. See docs/guides/examples.md.
 *
 * Usage: node scheduler.ts NAME
 */
import { basename } from 'node:path/posix';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectRecipes, GroveError, type Cache, type CachedZnode, type Hold, type Recipes } from 'grovekeeper';

const ELECTION = '/scheduler/leader';
const WORKERS = '/scheduler/workers';
const DRAINED = '/scheduler/config/drained';
const JOBS = '/scheduler/jobs';
const ASSIGNED = '/scheduler/assigned';
/** The loops read only in-memory caches, so an idle process sends no reads to the cluster. */
const TICK_MS = 200;

async function main(name: string): Promise<void> {
  const grove = await connectRecipes({ endpoints: process.env['GROVE_ENDPOINTS'] ?? '127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413' });
  // Closing the session removes the registration and passes the leadership on at once.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void grove.close());
  try {
    await grove.client.put(`${ASSIGNED}/${name}`, '', { parents: true });
    await grove.register(WORKERS, name);
    console.log(`registered as worker ${name}`);
    // After a loss of the leadership, `elect` campaigns again.
    await Promise.all([work(grove, name), grove.elect(ELECTION, (leadership) => schedule(grove, leadership), { data: name })]);
  } catch (error) {
    if (!grove.closing.aborted) throw error;
  } finally {
    await grove.close();
  }
}

/** Assigns the waiting jobs to the workers in turn, until the leadership is lost. */
async function schedule(grove: Recipes, leadership: Hold): Promise<void> {
  await using workers = await grove.discover(WORKERS);
  await using config = await grove.cache(DRAINED);
  await using jobs = await grove.cache(JOBS);
  console.log(`leading with fencing token ${leadership.token}`);
  let turn = 0;
  while (leadership.isHeld) {
    for (const job of sortedChildren(jobs)) {
      if (!leadership.isHeld) break;
      const drained = config.get()?.text.split(',') ?? [];
      const available = workers.instances.filter(({ text }) => !drained.includes(text));
      const worker = available[turn % available.length];
      if (worker === undefined) break;
      turn += 1;
      await assign(grove, leadership, job, worker);
    }
    await sleep(TICK_MS);
  }
  console.log('stopped leading');
}

/** Moves a job to a worker in one transaction. The cluster evaluates the checks, so stale caches and a lost leadership do no harm. */
async function assign(grove: Recipes, leadership: Hold, job: CachedZnode, worker: CachedZnode): Promise<void> {
  const id = basename(job.path);
  try {
    await grove.client.multi([
      { type: 'check', path: leadership.znode }, // the fence: fails if this process is no longer the leader
      { type: 'check', path: worker.path }, // fails if the worker is no longer registered
      { type: 'delete', path: job.path }, // fails if the job is already assigned
      { type: 'create', path: `${ASSIGNED}/${worker.text}/${id}`, data: job.data },
    ]);
    console.log(`assigned ${id} to ${worker.text}`);
  } catch (error) {
    if (!(error instanceof GroveError)) throw error;
    console.error(`assigning ${id} failed: ${error.message}`);
  }
}

/** Runs this worker's jobs. A job is deleted after it has run, so it runs again after a crash and must be idempotent. */
async function work(grove: Recipes, name: string): Promise<void> {
  await using jobs = await grove.cache(`${ASSIGNED}/${name}`);
  while (!grove.closing.aborted) {
    for (const job of sortedChildren(jobs)) {
      const id = basename(job.path);
      console.log(`running ${id}: ${job.text}`); // the real work goes here
      try {
        await grove.client.delete(job.path);
      } catch (error) {
        if (!(error instanceof GroveError)) throw error;
        console.error(`finishing ${id} failed: ${error.message}`);
        break;
      }
    }
    await sleep(TICK_MS);
  }
}

function sortedChildren(cache: Cache): CachedZnode[] {
  return cache.children().sort((a, b) => (a.path < b.path ? -1 : 1));
}

const [name, ...extra] = process.argv.slice(2);
if (name === undefined || extra.length > 0) {
  console.error('usage: scheduler NAME');
  process.exit(2);
}
main(name).catch((error: unknown) => {
  console.error(error instanceof GroveError ? error.message : error);
  process.exitCode = 1;
});
