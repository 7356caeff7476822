/** Recognizes a wrong port or wrong TLS settings, which no retry can fix. docs/reference/failover-rules.md has the rules of all clients. */
import { connect } from 'node:net';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { dialOptions } from '@grove/platform/name-cache';
import { GREETING_MS_MAX, greet } from './greeting';
import type { GroveError } from './session/grove-error';
import { hostAndPort } from './session-stream';
import { certificateDefect, lacksCertificate } from './tls';

/** How a message refers to the caller's settings. */
export type SettingNames = Readonly<Record<'tls' | 'ca' | 'certificate' | 'serverName', string>>;

const OPTION_NAMES: SettingNames = {
  tls: 'the tls option',
  ca: 'tls.caFile',
  certificate: 'tls.certFile and tls.keyFile',
  serverName: 'tls.serverName',
};

export interface Target {
  readonly endpoints: readonly string[];
  readonly credentials: ChannelCredentials | undefined;
}

/** `mistake` is null if the endpoint responds, or fails in a way that waiting can fix. */
interface Verdict {
  readonly responds: boolean;
  readonly mistake: string | null;
}

const NOTICE_MS_MAX = 3_000;
const FIRST_CHECK_MS = 200;
const RECHECK_MS = 1_000;
const HEAD_BYTES_MAX = 4_096;

/**
 * Checks whether the port and the TLS settings suit an endpoint. Sends no credentials except for the client certificate. Never rejects.
 * @internal
 */
export async function checkEndpoint(
  endpoint: string,
  credentials: ChannelCredentials | undefined,
  { names = OPTION_NAMES, limitMs = Infinity, signal }: { names?: SettingNames; limitMs?: number; signal?: AbortSignal } = {},
): Promise<Verdict> {
  const cleanups: (() => void)[] = [];
  let isOver = false;
  const unknown: Verdict = { responds: false, mistake: null };
  const check = async (): Promise<Verdict> => {
    const greeting = await greet(endpoint, credentials, cleanups);
    if (!('failure' in greeting)) return { responds: true, mistake: null };
    const notice = isOver ? '' : await readPortNotice(endpoint, cleanups);
    return { responds: false, mistake: mistakeOf(greeting.failure, notice, credentials, names) };
  };
  const verdict = await new Promise<Verdict>((resolve) => {
    const giveUp = (): void => resolve(unknown);
    const timer = setTimeout(giveUp, Math.min(limitMs, GREETING_MS_MAX));
    signal?.addEventListener('abort', giveUp);
    cleanups.push(() => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', giveUp);
    });
    check().then(resolve, giveUp);
  });
  isOver = true;
  for (const cleanup of cleanups) cleanup();
  return verdict;
}

/** Returns the `grove-port` header with which a port answers a plaintext HTTP/1.1 request, or an empty string. */
function readPortNotice(endpoint: string, cleanups: (() => void)[]): Promise<string> {
  const address = hostAndPort(endpoint);
  if (address === null) return Promise.resolve('');
  return new Promise((resolve) => {
    let head = '';
    const socket = connect({ ...dialOptions(), ...address });
    cleanups.push(() => socket.destroy());
    socket.write(`GET / HTTP/1.1\r\nhost: ${endpoint}\r\nconnection: close\r\n\r\n`);
    socket.on('data', (piece: Buffer) => {
      head += piece.toString('latin1');
      if (head.includes('\r\n\r\n') || head.length > HEAD_BYTES_MAX) socket.destroy();
    });
    socket.setTimeout(NOTICE_MS_MAX, () => socket.destroy());
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(/^grove-port: ([\w;= -]+)\r$/im.exec(head)?.[1] ?? ''));
  });
}

/** The TLS library and grpc-js report the cause of a `failure` only as text. */
function mistakeOf(failure: string, notice: string, credentials: ChannelCredentials | undefined, names: SettingNames): string | null {
  const [port = ''] = notice.split(';');
  if (port !== '' && port !== 'client') {
    const number = /client-port=(\d+)/.exec(notice)?.[1];
    return `this is Grove's ${port} port; use the replica's client port${number === undefined ? '' : `, ${number}`}`;
  }
  const isMutual = notice.includes('mutual-tls');
  if (credentials === undefined) {
    if (port === '') return null;
    return isMutual
      ? `the replica requires TLS and a client certificate; set ${names.ca}, ${names.certificate}`
      : `the replica requires TLS; set ${names.tls}, or ${names.ca} for a private CA`;
  }
  if (/wrong version number|packet length too long/.test(failure))
    return `the port does not use TLS; remove ${names.tls} and the other TLS settings`;
  if (/certificate has expired|certificate is not yet valid/.test(failure))
    return "the replica's certificate has expired or is not valid yet; renew it, or correct this machine's clock";
  if (/unable to verify the first|unable to get (?:local )?issuer|self.signed certificate|certificate signature failure/.test(failure))
    return `the replica's certificate is not trusted; set ${names.ca} to the CA that issued it. If it is set, append the intermediate certificates to the replica's --client-tls-cert file`;
  const mismatch = /does not match certificate's altnames: (.*)/.exec(failure)?.[1];
  if (mismatch !== undefined) {
    const remedy = mismatch.includes('*')
      ? `a wildcard matches exactly one label, and at least two labels must follow it, so add the name to the certificate, or use a matching one`
      : 'use one of its names';
    return `the replica's certificate is for another name (${mismatch.trim()}); ${remedy} in the endpoint or in ${names.serverName}`;
  }
  // A replica rejects a client certificate by closing the connection after the handshake.
  const wasClosed =
    /connection closed|Connection dropped|Failed to connect \(|ECONNRESET|EPIPE/.test(failure) && !failure.includes('before secure');
  if (!failure.includes('certificate required') && !(isMutual && wasClosed)) return null;
  if (failure.includes('certificate required') || lacksCertificate(credentials))
    return `the replica requires a client certificate; set ${names.certificate}`;
  const remedy = certificateDefect(credentials) ?? "use one that has not expired and whose CA is in the replica's --client-tls-ca";
  return `the replica rejected the client certificate; ${remedy}`;
}

/**
 * Describes the mistakes if every endpoint has one, and otherwise returns null. Stops at the first endpoint that has none.
 * @internal
 */
export async function findMistakes(
  { endpoints, credentials }: Target,
  options: Parameters<typeof checkEndpoint>[2] = {},
  onResponse = (): void => undefined,
): Promise<string | null> {
  const found = new Map<string, string[]>();
  for (const endpoint of new Set(endpoints)) {
    const { responds, mistake } = await checkEndpoint(endpoint, credentials, options);
    if (responds) onResponse();
    if (mistake === null || options.signal?.aborted === true) return null;
    found.set(mistake, [...(found.get(mistake) ?? []), endpoint]);
  }
  return Array.from(found, ([mistake, at]) => `${at.join(', ')}: ${mistake}`).join('. ');
}

/**
 * Looks for mistakes while the caller keeps trying to connect, from its first failure until an endpoint responds. Returns a function that
 * stops it. Mistakes must be found twice in a row, so that the caller's attempts get to try other replicas behind the same address.
 */
export function watchForMistakes(target: Target, hasFailed: () => boolean, onMistakes: (description: string) => void): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;
  const stop = (): void => {
    clearTimeout(timer);
    stopping.abort();
  };
  const check = async (wasWrong: boolean): Promise<void> => {
    const mistakes = hasFailed() ? await findMistakes(target, { signal }, stop) : undefined;
    if (signal.aborted) return;
    if (typeof mistakes === 'string' && wasWrong) onMistakes(mistakes);
    else timer = setTimeout(() => void check(typeof mistakes === 'string'), mistakes === null ? RECHECK_MS : FIRST_CHECK_MS);
  };
  let timer = setTimeout(() => void check(false), FIRST_CHECK_MS);
  return stop;
}

/** Returns true if a call failed because it was sent to a peer port. Another endpoint can still serve it. */
export function isPeerPort(error: GroveError): boolean {
  return error.causeName === 'PEER_PORT';
}
