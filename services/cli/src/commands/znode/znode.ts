import { readFile } from 'node:fs/promises';
import { ErrorCode, GroveError, type CreateOptions, type GroveClient, type VersionOption } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { withReader, type AtOption } from '../../client/znode-reader';
import { parseAcl } from '../../input/acl-text';
import { CliError, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, jsonData, statTable } from '../../output/format';

/** Implements the subcommands that operate on a single znode. */

const DATA_ONCE = `specify the data once: as an argument ('' for empty data), as "-" to read standard input, or with --file`;

/** Reads the data from a file, from stdin (`-`) or from the argument. */
export async function dataFrom(context: Context, argument: string | undefined, file: string | undefined): Promise<Uint8Array> {
  if (argument === undefined && file !== undefined) return readFile(file);
  if (argument === undefined || file !== undefined) throw usageError(DATA_ONCE);
  return argument === '-' ? context.terminal.readStdin() : Buffer.from(argument, 'utf8');
}

function versionOption(version: number | undefined): VersionOption {
  return version === undefined ? {} : { version };
}

export async function get(context: Context, path: string, options: AtOption & { readonly stat?: boolean }): Promise<void> {
  checkPath(path);
  const { data, stat } = await withReader(context, { path, at: options.at, depth: 0 }, (reader) => reader.getData(path));
  const { terminal } = context;
  if (context.output === 'json') {
    terminal.out(json({ path, ...jsonData(data), ...(options.stat === true ? { stat } : {}) }));
    return;
  }
  terminal.out(data);
  // Redirected output gets exactly the bytes of the data. At a terminal, or if a stat follows, end the data with a newline so that the next
  // output starts on its own line.
  if ((terminal.isInteractive || options.stat === true) && data.length > 0 && data[data.length - 1] !== 10) terminal.out('\n');
  if (options.stat === true) terminal.out(statTable(stat));
}

export async function set(
  context: Context,
  path: string,
  argument: string | undefined,
  options: { readonly version?: number; readonly file?: string },
): Promise<void> {
  checkPath(path);
  const data = await dataFrom(context, argument, options.file);
  const { stat, zxid } = await withClient(context, (client) => client.setData(path, data, versionOption(options.version)));
  if (context.output === 'json') context.terminal.out(json({ path, zxid, stat }));
}

export async function put(
  context: Context,
  path: string,
  argument: string | undefined,
  options: { readonly file?: string; readonly acl?: string },
): Promise<void> {
  checkPath(path);
  const creation = { parents: true, ...(options.acl !== undefined && { acl: parseAcl(options.acl) }) };
  const data = await dataFrom(context, argument, options.file);
  const { created, zxid, stat } = await withClient(context, (client) => client.put(path, data, creation));
  if (context.output === 'json') context.terminal.out(json({ path, created, zxid, stat }));
}

export interface CreateCommandOptions {
  readonly ephemeral?: boolean;
  readonly sequential?: boolean;
  readonly container?: boolean;
  readonly ttl?: number;
  /** zkCli's -t, which is a separate option in `grove shell`. */
  readonly t?: number;
  readonly acl?: string;
  readonly parents?: boolean;
  readonly file?: string;
}

export async function create(context: Context, path: string, argument: string | undefined, options: CreateCommandOptions): Promise<void> {
  if (!path.startsWith('/') || options.sequential !== true) checkPath(path);
  const data = (argument ?? options.file) === undefined ? new Uint8Array(0) : await dataFrom(context, argument, options.file);
  const ttlMs = options.ttl ?? options.t;
  const isEphemeral = options.ephemeral === true;
  if ([isEphemeral, options.container === true, ttlMs !== undefined].filter(Boolean).length > 1) {
    throw usageError('only one of --ephemeral, --container and --ttl is allowed');
  }
  const kind: CreateOptions = {
    ephemeral: isEphemeral,
    sequential: options.sequential === true,
    container: options.container === true,
    parents: options.parents === true,
    ...(ttlMs !== undefined && { ttlMs }),
    ...(options.acl !== undefined && { acl: parseAcl(options.acl) }),
  };
  const { terminal, withShellClient } = context;
  const work = async (client: GroveClient): Promise<void> => {
    const created = await client.create(path, data, kind);
    terminal.out(context.output === 'json' ? json(created) : `${created.path}\n`);
    if (!isEphemeral || withShellClient !== undefined) return;
    terminal.note('The ephemeral znode exists as long as this session. Press Ctrl-C to close the session and delete it.');
    await heldUntilInterrupted(client, context);
  };
  if (isEphemeral && withShellClient !== undefined) await withShellClient(context, work);
  else await withClient(context, work, isEphemeral ? 'work' : 'stop');
}

async function heldUntilInterrupted(client: GroveClient, context: Context): Promise<void> {
  const ended = new Promise<void>((resolve) => {
    client.onState((state) => {
      if (state === 'EXPIRED' || state === 'CLOSED') resolve();
    });
  });
  const isOver = await Promise.race([ended.then(() => true), context.terminal.interrupted.then(() => false)]);
  if (isOver) throw new CliError('SESSIONEXPIRED: the session ended, so the ephemeral znode was deleted');
}

export async function stat(context: Context, path: string, { at }: AtOption): Promise<void> {
  checkPath(path);
  const found = await withReader(context, { path, at, depth: 0 }, (reader) => reader.exists(path));
  if (found === null) throw new GroveError(ErrorCode.NONODE, path);
  context.terminal.out(context.output === 'json' ? json({ path, stat: found }) : statTable(found));
}

/** Returns exit code 0 if the znode exists, and 1 otherwise. */
export async function exists(context: Context, path: string): Promise<number> {
  checkPath(path);
  const found = await withClient(context, (client) => client.exists(path));
  context.terminal.out(context.output === 'json' ? json({ path, exists: found !== null }) : `${found !== null}\n`);
  return found === null ? 1 : 0;
}

export async function sync(context: Context, path: string): Promise<void> {
  checkPath(path);
  const { zxid } = await withClient(context, (client) => client.sync(path));
  context.terminal.out(context.output === 'json' ? json({ path, zxid }) : `${zxid}\n`);
}
