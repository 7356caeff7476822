import { messageOf } from '../../operator-error';
import { GREETING, READ_BYTES_MAX, encodeReply, type FileRequest, type OpenedServer } from './file-protocol';
import { openLocalServer } from './local-server';
import type { SourceServer } from './source-server';

const ZOOKEEPER_FILE = /^(?:myid|currentEpoch|acceptedEpoch|(?:log|snapshot)\.[0-9a-f]+(?:\.gz|\.snappy)?)$/;

interface Answer {
  readonly result: unknown;
  readonly bytes?: Uint8Array;
}

/** Answers the requests of file-protocol.ts until they end. Reads only ZooKeeper's files, and writes only if `isWritable`. */
export async function serveFiles(requests: AsyncIterable<string>, write: (bytes: Uint8Array) => void, isWritable = false): Promise<void> {
  let opened: Promise<SourceServer> | null = null;
  const answering = new Set<Promise<void>>();
  write(Buffer.from(GREETING));
  for await (const line of requests) {
    const request = parseRequest(line);
    if (request.type === 'open') opened = openLocalServer(request);
    const reply: Promise<void> = (opened ?? Promise.reject(new Error('the first request must be "open"')))
      .then((server) => answer(server, request, isWritable))
      .then(
        ({ result, bytes }) => encodeReply({ id: request.id, result }, bytes),
        (error: unknown) => encodeReply({ id: request.id, error: messageOf(error) }),
      )
      .then((frame) => {
        answering.delete(reply);
        write(frame);
      });
    answering.add(reply);
  }
  await Promise.all(answering);
}

function parseRequest(line: string): FileRequest & { readonly id: number } {
  try {
    const request = JSON.parse(line) as FileRequest & { readonly id: number };
    if (Number.isInteger(request.id)) return request;
  } catch {
    // Reported below.
  }
  throw new Error('malformed request; `grove migrate serve` is not for direct use, but is started by the option --via');
}

async function answer(server: SourceServer, request: FileRequest, isWritable: boolean): Promise<Answer> {
  const { files, config } = server;
  switch (request.type) {
    case 'open': {
      const locations = { myid: files.locate('myid'), log: files.locate('log.0'), snapshot: files.locate('snapshot.0') };
      return { result: { config, locations } satisfies OpenedServer };
    }
    case 'list':
      return { result: (await files.list()).filter(({ name }) => ZOOKEEPER_FILE.test(name)) };
    case 'read': {
      const { name, offset, length } = request;
      if (!ZOOKEEPER_FILE.test(name)) throw new Error(`${name} is not one of ZooKeeper's data files`);
      if (![offset, length].every((number) => Number.isSafeInteger(number) && number >= 0) || length > READ_BYTES_MAX)
        throw new Error(`cannot read ${length} bytes at offset ${offset}; the limit is ${READ_BYTES_MAX} bytes`);
      const bytes = await files.read(name, offset, length);
      return bytes === null ? { result: false } : { result: true, bytes };
    }
    case 'logWriters':
      return { result: await server.logWriters() };
    case 'probe':
      return { result: await server.probe(request.address) };
    case 'servedZxid':
      return { result: await server.servedZxid(request.address) };
    case 'servesZooKeeper':
      return { result: await server.servesZooKeeper(request.address) };
    case 'fences':
      return { result: await server.fences() };
    case 'whyUnwritable':
      return { result: await server.whyUnwritable() };
    case 'apply': {
      if (!isWritable) throw new Error('`grove migrate serve` was started without --writable');
      const { change, base64 = '' } = request;
      await server.apply(change.type === 'upload' ? { ...change, bytes: Buffer.from(base64, 'base64') } : change);
      return { result: null };
    }
    default:
      throw new Error('unknown request; install the same version of Grove on both hosts');
  }
}
