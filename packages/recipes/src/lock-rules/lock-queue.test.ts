/** Checks the rules against `cases.json`, as the tests of the Python and Go clients do. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  LockQueue,
  foreignSemaphoreClues,
  foreignSemaphoreRefusal,
  lockTag,
  nameTag,
  parseLockNode,
  type LockKind,
  type LockNaming,
  type SemaphoreEvidence,
} from './index';

interface Cases {
  tags: ({ kind: Parameters<typeof lockTag>[0]; naming: LockNaming; tag: string } | { kind: LockKind; permits?: number; tag: string })[];
  names: { name: string; node: object | null }[];
  /** `queue` lists the lock nodes in order. `refusal` is a part of the message. */
  queues: { name: string; children: string[]; queue: { node: string; ahead: number; blocker: string | null; refusal?: string }[] }[];
  foreignSemaphores: ({ name: string; children: string[]; reads: string[]; refusal?: string } & SemaphoreEvidence)[];
}

const cases = JSON.parse(readFileSync(join(__dirname, 'cases.json'), 'utf8')) as Cases;
const refusalLike = (part: string | undefined): unknown => (part === undefined ? null : expect.stringContaining(part));

test.each(cases.tags)('a node of kind $kind has the tag $tag', (each) => {
  expect('naming' in each ? lockTag(each.kind, each.naming) : nameTag(each.kind, each.permits ?? 1)).toBe(each.tag);
});

test.each(cases.names)('parses the name $name', ({ name, node }) => {
  expect(parseLockNode(name)).toEqual(node && expect.objectContaining(node));
});

test.each(cases.queues)('P12 $name', ({ children, queue: expected }) => {
  const queue = new LockQueue(children);
  const actual = queue.nodes.map(({ name }, at) => ({
    node: name,
    ahead: queue.ahead(at),
    blocker: queue.blocker(at)?.name ?? null,
    refusal: queue.refusalAt(at),
  }));
  expect(actual).toEqual(expected.map((each) => ({ ...each, refusal: refusalLike(each.refusal) })));
});

test.each(cases.foreignSemaphores)('P12 decides whether to refuse a lock given $name', (each) => {
  expect(foreignSemaphoreClues(each.children)).toEqual(each.reads);
  expect(foreignSemaphoreRefusal(each)).toEqual(refusalLike(each.refusal));
});
