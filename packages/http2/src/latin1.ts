/** Like `Buffer.from(text, 'latin1')`, which the client library must not call (packages/typescript/DESIGN.md, "Fast API calls"). */
export function latin1Bytes(text: string): Buffer {
  const bytes = Buffer.allocUnsafe(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}
