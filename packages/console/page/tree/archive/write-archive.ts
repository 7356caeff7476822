import { zipSync, type Zippable } from 'fflate';
import type { Bytes } from '../bytes';
import { parentRecordOf, type ZnodeRecord } from '../transfer/znode-record';
import { dataFile, ExportLayout } from './export-layout';
import { formatMetadata, metadataSuffix } from './metadata';

const UNIX = 3;
const FILE_MODE = 0o100644;
const DIRECTORY_MODE = 0o40755;
/** Smaller files are stored uncompressed, which is much faster for many small znodes. */
const compressedBytesMin = 256;

/**
 * Returns a zip file with the directory `name`, in the layout of `grove export`, and the metadata file of the subtree at `root`. Parents
 * must precede children.
 */
export async function writeArchive(name: string, root: string, records: readonly ZnodeRecord[]): Promise<Bytes> {
  const entries: Zippable = {};
  const add = (location: string, content: Uint8Array, mode = FILE_MODE): void => {
    entries[name + location] = [content, { os: UNIX, attrs: mode << 16, level: content.length < compressedBytesMin ? 0 : 3 }];
  };
  // The root is always a directory.
  const parents = new Set(['', ...records.map(({ path }) => parentRecordOf(path))]);
  const layout = new ExportLayout();
  for (const { path, data, isEmptyFile } of records) {
    const location = await layout.assignPath(path);
    const content = data ?? new Uint8Array();
    if (!parents.has(path) && (content.length > 0 || isEmptyFile)) {
      add(location, content);
    } else {
      add(`${location}/`, new Uint8Array(), DIRECTORY_MODE);
      if (content.length > 0) add(`${location}/${dataFile}`, content);
    }
  }
  for (const [location, path] of layout.pathFiles) add(location, new TextEncoder().encode(path));
  add(metadataSuffix, new TextEncoder().encode(formatMetadata(root, records)));
  return zipSync(entries);
}
