import { Feature } from '@grove/tree';
import { ReferenceTree } from '@grove/tree/testing/reference-tree';
import { encodeBlockBody } from '@grove/wire';
import type { DurableBlock } from './environment/durable-log';
import { replay } from './replay';

const HEADER_BYTES = 40;

test.each([
  ['ignores a clock correction that a corrupted leader logs below feature level 4', Feature.clockOffset - 1, 0],
  ['applies a clock correction at feature level 4', Feature.clockOffset, 30_000],
])('the reference replay %s', (_, level, offsetMs) => {
  const tree = new ReferenceTree(100);
  tree.raiseFeatureLevel(1, 0, level);
  const bytes = Buffer.concat([new Uint8Array(HEADER_BYTES), encodeBlockBody(1_000, [], 30_000)]);
  const block: DurableBlock = { key: '', type: 'entries', term: 1, firstIndex: 2, lastIndex: 1, previousChain: 0, chain: 0, bytes };
  expect(replay([block], [], tree).tree.clockOffsetMs).toBe(offsetMs);
});
