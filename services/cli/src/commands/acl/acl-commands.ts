import type { Command } from 'commander';
import { addRecursiveOption, lazily, parseInteger, skipHiddenOption, type ToAction } from '../declaration';
import { atOption } from '../history/history-commands';

const getAcl = lazily(async () => (await import('./acl.ts')).getAcl);
const setAcl = lazily(async () => (await import('./acl.ts')).setAcl);
const whoAmI = lazily(async () => (await import('./acl.ts')).whoAmI);

export const aclHelp = `
An ACL is a comma-separated list of SCHEME:ID:RIGHTS entries, such as world:anyone:r,auth::cdrwa.

RIGHTS is any combination of c (create children), d (delete children), r (read), w (write data) and
a (admin: change the ACL).

SCHEME:ID is one of:
  world:anyone                any client
  auth:                       the identities that you authenticated as with --auth
  digest:USER:HASH            a ZooKeeper digest identity; HASH is the base64-encoded SHA-1 of USER:PASSWORD
  ip:ADDRESS, ip:BLOCK/BITS   clients at an IP address or in a range
  x509:SUBJECT                a client certificate
The schemes user, sasl, kerberos, role, oidc, group, k8s and spiffe are also supported; see grove access --help.`;

export function addAclCommands(program: Command, toAction: ToAction): void {
  const acl = program.command('acl').description('show and change the ACLs of znodes');
  acl
    .command('get <path>')
    .description("print a znode's ACL in the format that grove acl set accepts")
    .option('-s, --stat', "also print the znode's metadata")
    .addOption(atOption())
    .addHelpText('after', `${aclHelp}\n\nDigest hashes are shown as x unless you have the admin permission, and always with --at.`)
    .action(toAction(getAcl));
  addRecursiveOption(acl.command('set <path> <list>').description("replace a znode's ACL"), 'also replace the ACLs of all descendants')
    .option('-v, --version <number>', 'fail unless the current ACL version (aversion) equals this number', parseInteger)
    .option('-s, --stat', "print the znode's metadata afterwards")
    .option('--allow-lockout', 'set an ACL that names none of your identities')
    .option(...skipHiddenOption)
    .addHelpText('after', aclHelp)
    .action(toAction(setAcl));
  program.command('whoami').description('print the identities that this client is authenticated as').action(toAction(whoAmI));
}
