/** Finds identities that no client can have. They are stored like any other, so they cause a warning, or an error with --strict. */
import { subjectMistake } from '@grove/wire';
import { usageError } from '../errors/cli-error';

/** The parts of a command's context that decide how a mistake is reported. */
interface Context {
  readonly terminal: { note(text: string): void };
  readonly isStrict?: boolean | undefined;
}

/** The commands whose arguments add identities. Other commands have them only in --acl. */
const TAKES_IDENTITIES = /^(acl set|setAcl|access (init|grant|deny|role add))$/;
/** An identity, alone or as an entry of an ACL. */
const IDENTITY = /(?:^|,)\s*(digest|x509):(.+?)(?=:[cdrwa]+(?:,|$)|$)/gs;
/** Padded base64 up to the length of a SHA-1 hash. Released scripts also pass shorter placeholders. */
const PADDED_HASH = /^[A-Za-z0-9+/]{1,27}=$/;
/** The base64 form of a hash of 224 to 512 bits, which ZooKeeper uses if its `digestAlg` is set. */
const LONGER_HASH = /^[A-Za-z0-9+/]{38,86}={0,2}$/;

/** Checks the identities in the arguments of the command `name`. Only `export` writes them to ZooKeeper. */
export function checkIdentityArguments(context: Context, name: string, args: readonly string[], acl = ''): void {
  for (const text of [...(TAKES_IDENTITIES.test(name) ? args : []), acl]) checkIdentities(context, text, name === 'export');
}

/** Checks an identity, or the entries of an ACL. */
export function checkIdentities({ terminal, isStrict }: Context, text: string, isForZooKeeper = false): void {
  for (const [, scheme, id = ''] of text.matchAll(IDENTITY)) {
    const mistake = scheme === 'digest' ? digestMistake(id, isForZooKeeper) : x509Mistake(id);
    if (mistake === null) continue;
    if (isStrict === true) throw usageError(mistake);
    terminal.note(`warning: ${mistake}`);
  }
}

function x509Mistake(subject: string): string | null {
  const mistake = subjectMistake(subject);
  return mistake === null ? null : `the x509 ID ${mistake}`;
}

/** The message omits the hash, because it is probably a password. */
function digestMistake(id: string, isForZooKeeper: boolean): string | null {
  const [, user = 'USER', hash = ''] = /^([^:]*):(.*)$/s.exec(id) ?? [];
  if (PADDED_HASH.test(hash) || (isForZooKeeper && LONGER_HASH.test(hash))) return null;
  const cause =
    hash === 'x'
      ? 'x is the placeholder for a hash that you may not read'
      : 'HASH must be the base64-encoded SHA-1 of USER:PASSWORD, not the password';
  return (
    `no login can match digest:${user}:HASH, because ${cause}. Compute HASH with ` +
    `\`printf %s '${user}:PASSWORD' | openssl dgst -binary -sha1 | openssl base64\`. In a znode's ACL, you can instead write auth::cdrwa and pass --auth digest:${user}:PASSWORD`
  );
}
