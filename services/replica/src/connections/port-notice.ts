/**
 * What a port answers to an HTTP/1.1 request that it does not serve. The body is for people who use curl or a browser. The clients read the
 * `grove-port` header after a failed connection, to name the mistake; docs/reference/failover-rules.md specifies it.
 */

/** `client` is used only by a client port that requires TLS, because a plaintext one serves HTTP/1.1. */
export type PortName = 'client' | 'peer' | 'metrics' | 'ZooKeeper' | 'AdminServer';

/** The bound client port of this process's replica, or 0 while it is unknown. */
let clientPort = 0;

export function announceClientPort(port: number): void {
  clientPort = port;
}

export interface PortNotice {
  readonly header: string;
  readonly text: string;
}

export function portNotice(name: PortName, tls: 'none' | 'tls' | 'mutual' = 'none'): PortNotice {
  const requirement = { none: '', tls: ', which requires TLS', mutual: ', which requires TLS and a client certificate' }[tls];
  const remedy =
    name === 'client'
      ? "Use https://, or your client's TLS option"
      : `Grove's clients and the HTTP API use the client port${clientPort === 0 ? '' : `, ${clientPort}`}`;
  return {
    header: `${name}${tls === 'mutual' ? '; mutual-tls' : ''}${clientPort === 0 ? '' : `; client-port=${clientPort}`}`,
    text: `This is Grove's ${name} port${requirement}. ${remedy}.`,
  };
}

/** Returns a complete HTTP/1.1 response, for a port that has no HTTP server. */
export function noticeResponse({ header, text }: PortNotice): string {
  const fields = `grove-port: ${header}\r\ncontent-type: text/plain\r\ncontent-length: ${text.length + 1}\r\nconnection: close`;
  return `HTTP/1.1 400 Bad Request\r\n${fields}\r\n\r\n${text}\n`;
}
