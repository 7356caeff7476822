import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { bindingToLoad } from '../native-binding';
import { rocksDbSettings, type StoreUse } from './rocksdb-store';
import { listSegmentDatabases } from './segment-directory';

/** Signals that indicate a crash. SIGKILL and SIGTERM are external and do not indicate a corrupted store. */
const CRASH_SIGNALS: readonly string[] = ['SIGABRT', 'SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'];
const STDERR_CHARS_MAX = 500;

interface Database {
  readonly directory: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

/**
 * The script that the child process runs to open and scan each database. The script is a string so that it runs unchanged from source, from
 * the bundle and from the package.
 * The child keeps the first database open, because that database's lock also protects the other databases. The child ignores ordinary
 * errors, because the parent detects them when it opens the store. The child exits by SIGKILL, because exit handlers can crash while
 * RocksDB's threads run. The child also exits if the parent exits, so that it does not still hold the lock at the next startup.
 */
const CHILD_SCRIPT = `
const end = () => process.kill(process.pid, 'SIGKILL');
process.on('uncaughtException', end);
process.stdin.on('close', end).resume();
const { binding, databases } = JSON.parse(process.argv[1]);
const opened = [];
function probe(at) {
  if (at === databases.length) return end();
  const database = (opened[at] = require(binding)(databases[at].directory));
  database.open(databases[at].settings, (openError) => {
    if (openError) return at === 0 ? end() : probe(at + 1);
    const rows = database.iterator({ values: false, fillCache: false });
    const finish = () => (at === 0 ? probe(1) : database.close(() => probe(at + 1)));
    const next = (error, key) => (error || key === undefined ? rows.end(finish) : rows.next(next));
    rows.next(next);
  });
}
probe(0);
`;

/**
 * Checks in a child process whether reading the store crashes RocksDB. Returns a description of the crash, or null.
 * A process can also crash because it runs out of threads or memory. The store therefore counts as corrupted only if reading it crashes
 * twice and opening an empty database does not crash.
 */
export async function probeForCrash(directory: string, use: StoreUse): Promise<string | null> {
  const settings = rocksDbSettings(directory, use);
  // As during startup, only the newest log segment is opened for writing.
  const segments = (use === 'log' ? listSegmentDatabases(directory) : []).map((segment, at, all) => ({
    directory: segment,
    settings: at === all.length - 1 ? settings : { ...settings, readOnly: true, createIfMissing: false },
  }));
  const databases = [{ directory, settings }, ...segments];
  if ((await crashInChild(databases)) === null) return null;

  const empty = join(directory, 'probe');
  const crashWithoutData = await crashInChild([{ directory: empty, settings }]);
  rmSync(empty, { recursive: true, force: true });
  return crashWithoutData === null ? crashInChild(databases) : null;
}

function crashInChild(databases: readonly Database[]): Promise<string | null> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ['-e', CHILD_SCRIPT, JSON.stringify({ binding: bindingToLoad(), databases })], {
      stdio: ['pipe', 'ignore', 'pipe'],
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    child.once('error', () => resolve(null));
    let stderr = '';
    child.once('spawn', () => {
      child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-STDERR_CHARS_MAX)));
    });
    child.once('close', (_code, signal) => {
      if (signal === null || !CRASH_SIGNALS.includes(signal)) return resolve(null);
      resolve(`RocksDB crashes with ${signal} when it reads the store${stderr === '' ? '' : `: ${stderr.trim()}`}`);
    });
  });
}
