/** Converts a subject from the format of Node.js, one escaped attribute per line in the certificate's order, to that of RFC 2253. */
export function subjectOfLines(lines: string): string {
  return lines
    .split('\n')
    .reverse()
    .map((part) => part.replaceAll(' + ', '+'))
    .join(',');
}

/** Returns the subject that `text` probably stands for, as printed by OpenSSL or keytool. A subject in RFC 2253 format is unchanged. */
function likelySubject(text: string): string {
  const bare = text.replace(/^\s*(x509:|subject\s*[=:])?\s*/i, '');
  if (!bare.includes('=')) return `CN=${bare}`;
  const hasSlashes = bare.startsWith('/');
  const parts = hasSlashes ? bare.slice(1).split(/\/(?=[\w.]+=)/) : (bare.match(/(?:\\.|"[^"]*"|[^,])+/gs) ?? []);
  const attributes = parts.map((part) => {
    const [, type = '', value = part] = /^\s*([\w.]+)\s*=\s*(.*?)(?<!\\)\s*$/s.exec(part) ?? [];
    const literal = hasSlashes ? value : /^"(.*)"$/s.exec(value)?.[1];
    return `${/^(cn|ou?|c|l|st|dc)$/i.test(type) ? type.toUpperCase() : type}=${literal?.replace(/[,+<>;]/g, '\\$&') ?? value}`;
  });
  // OpenSSL prints the attributes in the certificate's order, in which CN is usually last. RFC 2253 and keytool reverse that order.
  const isSpaced = parts.some((part) => part.startsWith(' '));
  const isReversed = hasSlashes || /^[\w.]+ = /.test(bare) || (isSpaced && (/^subject/.test(text) || !/^(cn|email\w*)=/i.test(bare)));
  return (isReversed ? attributes.reverse() : attributes).join(',');
}

/** Explains why no certificate has the subject `text`, or returns null if the subject is well-formed. */
export function subjectMistake(text: string): string | null {
  const likely = likelySubject(text);
  if (likely === text) return null;
  return `"${text}" matches no certificate, because subjects are compared in RFC 2253 format; you probably mean "${likely}". To print the exact subject, run \`openssl x509 -noout -subject -nameopt RFC2253,-esc_msb -in CERT\`, and omit "subject="`;
}
