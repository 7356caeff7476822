import type { Fence } from '../../writing/server-directories';
import type { ServerFile } from '../../server-files';
import { OperatorError } from '../../operator-error';
import type { FileRequest, OpenedServer, Reply } from './file-protocol';
import { ConnectionLost, ServeProcess } from './serve-process';
import type { ServerName } from './server-name';
import type { LogWriter, PortState, SourceServer } from './source-server';

/** The minimum time between two reconnections, so that polling a host that is down does not start a process for every call. */
const RECONNECT_INTERVAL_MS = 1_000;

export interface RemoteOptions {
  /** The shell command that reaches a host, with `{}` for the host. */
  readonly via: string;
  /** The command that starts `grove` on that host. */
  readonly remoteGrove: string;
  readonly timeoutMs: number;
  readonly writes: boolean;
}

/** Opens a server on another host. The paths are sent as data, and are never part of the command. A lost connection is re-established. */
export async function openRemoteServer(name: ServerName, host: string, options: RemoteOptions, signal: AbortSignal): Promise<SourceServer> {
  const { via, remoteGrove, timeoutMs, writes } = options;
  const command = `${via.includes('{}') ? via.replaceAll('{}', host) : `${via} ${host}`} ${remoteGrove} migrate serve${writes ? ' --writable' : ''}`;
  const open: FileRequest = { type: 'open', path: name.path, logDirectory: name.logDirectory };
  let connection = new ServeProcess(command, timeoutMs);
  let nextReconnectMs = 0;
  const close = (): void => {
    nextReconnectMs = Infinity;
    connection.close();
  };
  signal.addEventListener('abort', close, { once: true });

  const checked = (reply: Reply): Reply => {
    if (reply.error !== undefined) throw new OperatorError(`${host}: ${reply.error}`);
    return reply;
  };
  // Every request is idempotent, so one that was in flight when the connection failed is sent again.
  const call = async (request: FileRequest): Promise<Reply> => {
    try {
      return checked(await connection.call(request));
    } catch (error) {
      if (!(error instanceof ConnectionLost)) throw error;
      if (connection.isClosed && performance.now() >= nextReconnectMs) {
        connection = new ServeProcess(command, timeoutMs);
        nextReconnectMs = performance.now() + RECONNECT_INTERVAL_MS;
        // If this request fails, the next one fails with the same error.
        connection.call(open).catch(() => undefined);
      }
      return checked(await connection.call(request));
    }
  };

  let opened: OpenedServer;
  try {
    opened = checked(await connection.call(open)).result as OpenedServer;
  } catch (error) {
    close();
    if (!(error instanceof ConnectionLost)) throw error;
    throw new OperatorError(`${error.message}. Check --via, and that Grove is installed on ${host} (--remote-grove)`);
  }
  const { config, locations } = opened;
  return {
    host,
    files: {
      label: name.text,
      locate: (file) => {
        if (file === 'myid') return `${host}:${locations.myid}`;
        return `${host}:${(file.startsWith('log.') ? locations.log : locations.snapshot).replace(/[a-z]+\.0$/, () => file)}`;
      },
      list: async () => (await call({ type: 'list' })).result as ServerFile[],
      read: async (file, offset, length) => {
        const { result, bytes } = await call({ type: 'read', name: file, offset, length });
        return result === true ? bytes : null;
      },
    },
    config: config === null ? null : { ...config, file: `${host}:${config.file}` },
    logWriters: async () => (await call({ type: 'logWriters' })).result as LogWriter[],
    probe: async (address) => (await call({ type: 'probe', address })).result as PortState,
    servedZxid: async (address) => (await call({ type: 'servedZxid', address })).result as number | null,
    servesZooKeeper: (address) => call({ type: 'servesZooKeeper', address }).then(({ result }) => result === true),
    fences: async () => (await call({ type: 'fences' })).result as Fence[],
    whyUnwritable: async () => {
      const reason = (await call({ type: 'whyUnwritable' })).result as string | null;
      return reason === null ? null : `${host}:${reason}`;
    },
    apply: async (change) => {
      if (change.type !== 'upload') await call({ type: 'apply', change });
      else
        await call({
          type: 'apply',
          change: { ...change, bytes: new Uint8Array(0) },
          base64: change.bytes.toBase64(),
        });
    },
    close,
  };
}
