import type { DiagnosisApi } from '@grove/engine';
import type { Stat } from '@grove/wire';
import { ItemIndex } from './item-index';
import { layoutOf } from './layout';

test('a caller that keeps losing passes over items of the best priority, and the others keep their order', () => {
  const layout = layoutOf('/queue');
  const index = new ItemIndex({ clusterTimeMs: () => 0 } as DiagnosisApi, layout);
  const names = [1, 1, 1, 1, 2].map((priority, n) => `entry-00${priority}-000000000${n}`);
  for (const name of names) index.apply(layout.entries, name, { czxid: 1, ctimeMs: 0 } as Stat);
  expect([1, 64, 0, 0, 0, 0].map((skip) => index.reserve(skip)?.sequence)).toEqual([1, 3, 0, 2, 4, undefined]);
});
