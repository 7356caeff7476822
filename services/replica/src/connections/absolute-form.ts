/**
 * Splits an HTTP/1 request target into its path with the query, and its authority if it is in absolute form (RFC 9112, section 3.2.2).
 * Unlike `URL`, this does not normalize the path. The scheme is dropped, because only the connection shows whether TLS is in use.
 */
export function splitTarget(target: string): { readonly authority: string | undefined; readonly path: string } {
  const [prefix, authority] = /^https?:\/\/([^/?#@]+)(?:\/|(?=\?)|$)/i.exec(target) ?? [];
  return { authority, path: prefix === undefined ? target : `/${target.slice(prefix.length)}` };
}
