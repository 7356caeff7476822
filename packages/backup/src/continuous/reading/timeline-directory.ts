import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { HEADS, SNAPSHOTS, clusterIdOf } from '../format/object-names';

/** Returns true if a local directory is a timeline or contains one, under any name. */
export function hasTimeline(directory: string): boolean {
  const path = resolve(directory);
  if (existsSync(join(path, SNAPSHOTS))) return true;
  return [path, ...readdirSync(path).map((name) => join(path, name))].some(
    (each) => clusterIdOf(basename(each)) !== null || (existsSync(join(each, SNAPSHOTS)) && existsSync(join(each, HEADS))),
  );
}
