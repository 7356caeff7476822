import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { readRows } from '../report';
import { summaryChart } from './summary-chart';
import { withTables } from './tables';

/** Returns the path and the content of each file that is generated from the published results. */
export function generatedFiles(): (readonly [string, string])[] {
  const rows = readRows(join(repositoryRoot, 'test', 'bench', 'results.json'));
  const page = join(repositoryRoot, 'docs', 'benchmarks.md');
  return [
    [page, withTables(readFileSync(page, 'utf8'), rows)],
    [join(repositoryRoot, 'docs', 'images', 'benchmarks.svg'), summaryChart(rows)],
  ];
}
