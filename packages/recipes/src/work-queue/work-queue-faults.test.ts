import { SeededRandom } from '@grove/test-kit';
import { ErrorCode, decodeUtf8, encodeUtf8, type Encodable, type RecipeMethod, type RecipeRequest, type RecipeResponse } from '@grove/wire';
import { awaiting, runTask, type Task } from '../task';
import { QueueTestCluster, creation, encodePart, path } from './work-queue.testkit';

const ITEMS = 60;
const FINAL_CODES: readonly number[] = [ErrorCode.LOCKEXPIRED, ErrorCode.BADARGUMENTS, ErrorCode.NONODE, ErrorCode.NODEEXISTS];

test.each([1, 2, 3, 4, 5, 6])('P8 P12 each item has one holder at a time and is completed once or dead, under faults (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const world = new QueueTestCluster();
  const { cluster } = world;
  const { clock } = cluster;
  const holders = new Map<string, { token: number; untilMs: number }>();
  const completed: string[] = [];
  const deadCount = (): number =>
    Math.max(...cluster.replicas.map(({ engine }) => engine?.diagnosis.stat(`${path}/dead`)?.numChildren ?? 0));
  const isDone = (): boolean => completed.length >= ITEMS || (completed.length > ITEMS / 2 && completed.length + deadCount() >= ITEMS);
  const sleep = (ms: number) => awaiting<undefined>((resume) => void clock.after(ms, () => resume(undefined)));

  /** Retries on random replicas. Attempts that time out keep running, and some are sent twice. Returns null after a definite error. */
  function* call<Method extends RecipeMethod>(method: Method, request: Encodable<RecipeRequest<Method>>) {
    for (;;) {
      const send = (): ReturnType<typeof world.start<Method>> | null => {
        const replica = cluster.replica(1 + random.below(3));
        return replica.engine === null ? null : world.start(replica.id, method, request);
      };
      if (random.chance(0.1)) clock.after(random.below(3_000), send);
      const [sentMs, attempt] = [clock.nowMs, send()];
      do yield* sleep(5);
      while (attempt?.answer === null && clock.nowMs < sentMs + 1_500);
      const response = random.chance(0.1) ? null : attempt?.answer;
      if (response?.ok === true) return { ...(response.value as Encodable<RecipeResponse<Method>> & object), sentMs };
      if (response?.ok === false && FINAL_CODES.includes(response.code)) {
        expect(`${method}: ${response.message}`).toMatch(/^CompleteItem: .* no longer held/);
        return null;
      }
    }
  }

  function* work(): Task<void> {
    const request = { path, id: world.newId(), timeoutMs: 3_000, ...(seed % 2 === 0 && { maxAttempts: 2, processingTimeoutMs: 1_000 }) };
    let item = yield* call('TakeItem', request);
    while (item?.state === 'queued') item = yield* call('TakeItem', request);
    if (item?.state !== 'held') return;
    const text = decodeUtf8(item.data ?? new Uint8Array(0)) ?? '';
    const hold = { token: item.token ?? 0, untilMs: item.sentMs + (item.validMs ?? 0) };
    if (hold.untilMs > clock.nowMs) {
      expect(holders.get(text)?.untilMs ?? 0).toBeLessThanOrEqual(clock.nowMs);
      expect(holders.get(text)?.token ?? 0).toBeLessThan(hold.token);
      holders.set(text, hold);
    }
    yield* sleep(random.chance(0.1) ? 4_000 : random.below(300));
    if (random.chance(0.05)) return;
    hold.untilMs = Math.min(hold.untilMs, clock.nowMs);
    const held = { ...request, token: item.token, item: item.item };
    if (random.chance(0.3)) yield* call('ReleaseItem', random.chance(0.3) ? request : held);
    else if ((yield* call('CompleteItem', { ...held, parts: [encodePart(creation(`/done/${text}-`, true))] })) !== null)
      completed.push(text);
  }

  function* producer(): Task<void> {
    for (let n = 0; n < ITEMS; n += 1) {
      const options = { priority: random.below(3), delayMs: random.chance(0.3) ? random.below(2_000) : 0 };
      yield* call('PutItem', { path, id: world.newId(), data: encodeUtf8(`item${n}`), ...options });
      yield* sleep(random.below(300));
    }
  }

  function* faults(): Task<void> {
    while (!isDone()) {
      yield* sleep(random.below(2_000));
      const replica = cluster.replica(1 + random.below(3));
      const fault = random.pick(['crash', 'partition'] as const);
      if (fault === 'crash') replica.crash();
      else for (const { id } of cluster.replicas) if (id !== replica.id) cluster.partition(id, replica.id);
      yield* sleep(random.below(2_500));
      cluster.heal();
      if (fault !== 'crash') continue;
      replica.start();
      world.renew(replica.id);
    }
  }

  function* worker(): Task<void> {
    for (;;) yield* work();
  }

  for (const task of [producer(), faults(), worker(), worker(), worker(), worker(), worker()]) runTask(task, () => undefined);
  clock.until(isDone, 300_000);
  clock.run(5_000);
  const expected = Array.from({ length: ITEMS }, (_, n) => `item${n}`).sort();
  const dead = world.describe(1, { limit: ITEMS }).deadLetters.map(({ dataPrefix }) => decodeUtf8(dataPrefix));
  expect(dead.length > 0).toBe(seed % 2 === 0);
  expect([...completed, ...dead].sort()).toEqual(expected);
  expect(
    world
      .children('/done')
      .map((name) => name.slice(0, -11))
      .sort(),
  ).toEqual(completed.sort());
  expect(['entries', 'delayed', 'taken', 'attempts'].flatMap((name) => world.children(`${path}/${name}`))).toEqual([]);
  cluster.assertHealthy();
});
