import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readClusterLayout } from './data-directory';

test.each(['{"replicas": "3", "basePort": 7410}', '{"Replicas": 3, "basePort": 7410}', 'null', ''])(
  'rejects a cluster.json that contains %j',
  (text) => {
    const directory = mkdtempSync(join(tmpdir(), 'grove-local-'));
    try {
      writeFileSync(join(directory, 'cluster.json'), text);
      expect(() => readClusterLayout(directory)).toThrow('must be JSON with the integers');
    } finally {
      rmSync(directory, { recursive: true });
    }
  },
);
