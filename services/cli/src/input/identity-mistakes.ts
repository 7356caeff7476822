/** Refuses identities that no client can have, before a command writes anything. */
import { identityMistake } from '@grove/access-policy/policy-mistakes';
import { usageError } from '../errors/cli-error';

/** The commands whose arguments add identities. Other commands have them only in --acl. */
const TAKES_IDENTITIES = /^(acl set|setAcl|access (init|grant|deny|role add))$/;
/** An identity, alone or as an entry of an ACL. */
const IDENTITY = /(?:^|,)\s*(digest|x509):(.+?)(?=:[cdrwa]+(?:,|$)|$)/gs;

/** Checks the identities in the arguments of the command `name`. Only `export` writes them to ZooKeeper. */
export function checkIdentityArguments(name: string, args: readonly string[], acl = ''): void {
  for (const text of [...(TAKES_IDENTITIES.test(name) ? args : []), acl]) checkIdentities(text, name === 'export');
}

/** Checks an identity, or the entries of an ACL. */
export function checkIdentities(text: string, isForZooKeeper = false): void {
  for (const [, scheme, id = ''] of text.matchAll(IDENTITY)) {
    const mistake = identityMistake(`${scheme}:${id}`, isForZooKeeper);
    if (mistake !== null) throw usageError(mistake);
  }
}
