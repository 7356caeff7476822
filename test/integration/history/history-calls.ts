import { readFileSync, readdirSync } from 'node:fs';

/** One line of a JSON stream: a response, or the error that ended the stream. */
export interface StreamLine {
  readonly error?: { readonly code: string; readonly message: string };
  readonly [field: string]: unknown;
}

/** Starts a JSON call of HistoryService. The replica has sent its first response once this resolves. */
export function startCall(endpoint: string, method: string, request: object, init: RequestInit = {}): Promise<Response> {
  const headers = { 'content-type': 'application/json', ...(init.headers as Record<string, string> | undefined) };
  return fetch(`http://${endpoint}/grove.v1.HistoryService/${method}`, { ...init, method: 'POST', headers, body: JSON.stringify(request) });
}

export async function linesOf(response: Response | Promise<Response>): Promise<StreamLine[]> {
  const text = await (await response).text();
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as StreamLine);
}

/** Returns the state letter and the parent of a process, or null if it does not exist. */
function statusOf(pid: number): { readonly state: string; readonly parent: number } | null {
  try {
    const [state = '', parent = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    return { state, parent: Number(parent) };
  } catch {
    return null;
  }
}

export function isAlive(pid: number): boolean {
  return (statusOf(pid)?.state ?? 'Z') !== 'Z';
}

/** Returns the ID of a replica's query process. @throws Error if the replica has none. */
export function queryProcessOf(replicaPid: number): number {
  const children = readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && statusOf(pid)?.parent === replicaPid);
  const found = children.find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('history-query'));
  if (found === undefined) throw new Error('the replica has no query process');
  return found;
}
