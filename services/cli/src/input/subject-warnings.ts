import { subjectMistake } from '@grove/wire';

/** The commands whose arguments add identities. Other commands have them only in --acl. */
const TAKES_IDENTITIES = /^(acl set|setAcl|access (init|grant|deny|role add))$/;
/** An `x509` identity, alone or as an entry of an ACL. */
const X509_ID = /(?:^|,\s*)x509:(.+?)(?=:[cdrwa]+(?:,|$)|$)/gs;

/** Describes the `x509` identities in the arguments of the command `name` that no certificate can have. */
export function subjectWarnings(name: string, args: readonly string[], acl = ''): string[] {
  return [...(TAKES_IDENTITIES.test(name) ? args : []), acl]
    .flatMap((text) => [...text.matchAll(X509_ID)])
    .flatMap(([, subject = '']) => subjectMistake(subject) ?? [])
    .map((mistake) => `warning: the x509 ID ${mistake}`);
}
