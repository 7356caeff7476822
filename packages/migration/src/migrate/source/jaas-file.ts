/** What a server's JAAS section says about its clients' logins. It holds no passwords. */
export type JaasSection =
  /** `principal` is null if the file does not name one, or names it with a wildcard or a variable. */
  | { readonly mechanism: 'kerberos'; readonly principal: string | null }
  | { readonly mechanism: 'digest-md5'; readonly users: readonly string[] }
  /** The file has no section for the server, so clients do not use SASL. */
  | { readonly mechanism: 'none' };

/** Matches a comment, a quoted string, a punctuation mark or a word. */
const TOKEN = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|[{};=]|[^\s{};="'/]+/g;
const USER_PREFIX = 'user_';

/** Returns null if the section is malformed, or has neither of ZooKeeper's two mechanisms. */
export function parseJaasSection(text: string, name: string): JaasSection | null {
  const tokens = (text.match(TOKEN) ?? []).filter((token) => !token.startsWith('/'));
  const start = tokens.findIndex((token, at) => unquoted(token) === name && tokens[at + 1] === '{');
  const end = tokens.indexOf('}', start);
  if (start < 0) return { mechanism: 'none' };
  if (end < 0) return null;
  const section = tokens.slice(start, end);
  const options = new Map(section.flatMap((token, at) => (token === '=' ? [[unquoted(section[at - 1]), unquoted(section[at + 1])]] : [])));
  if (section.some((token) => token.endsWith('.Krb5LoginModule'))) {
    const principal = options.get('principal') ?? '*';
    return { mechanism: 'kerberos', principal: /[*$]/.test(principal) ? null : principal };
  }
  const users = [...options.keys()].filter((key) => key.startsWith(USER_PREFIX)).map((key) => key.slice(USER_PREFIX.length));
  return users.length === 0 ? null : { mechanism: 'digest-md5', users };
}

function unquoted(token = ''): string {
  return /^["']/.test(token) ? token.slice(1, -1) : token;
}
