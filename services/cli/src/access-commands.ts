import { Argument, type Command } from 'commander';
import type { Context } from './context';
import { applyPolicy, closeAccess, initAccess, removePolicy, setAnonymous, showPolicy } from './verbs/access-policy';
import { addToRole, deny, grant, removeFromRole, revoke } from './verbs/access-rules';
import { addUser, removeUser, setPassword } from './verbs/access-users';

/** Declares `grove access` and its subcommands. */

const whoForm = `
WHO is one of:
  user:NAME                 a user of this cluster, by password or SASL
  role:NAME                 the members of a role; those of "admin" may do everything
  oidc:NAME, group:NAME     the bearer of a token of --token-issuer, and its groups
  k8s:NAMESPACE/ACCOUNT     a Kubernetes service account; k8s:NAMESPACE/* for all of a namespace
  x509:SUBJECT, spiffe://…  a client certificate
  ip:BLOCK/BITS, digest:USER:HASH
  auth:                     everybody who has logged in
  world:anyone              everybody
RIGHTS are read, write, create, delete and admin (change a znode's list), with commas between, or all.
A rule holds for its path and everything below it. A denial wins over every grant, and what no rule grants is refused.
The znode's own list must allow an operation too.`;

const accessForm = `${whoForm}
Examples:
  grove --auth digest:super:SECRET access init alice     prints the password of the first administrator
  export GROVE_AUTH=password:alice:PASSWORD
  grove access user add billing-app
  grove access role add billing user:billing-app group:billing
  grove access grant /billing role:billing all
  grove access deny /billing/keys group:interns
  grove access close                                     from now on only the rules let anybody in`;

const initForm = `
It takes the superuser of the replicas' settings, who can also get you back in if you lock yourself out. Without --closed everybody
keeps the access they have, until "grove access close".
Examples:
  grove --auth digest:super:SECRET access init alice
  grove --auth digest:super:SECRET access init group:platform --closed`;

const applyForm = `
The file has the form that "grove access show --json" prints. Users stay as they are.
  {"anonymous": false,
   "roles": [{"name": "admin", "members": ["user:alice"]}],
   "rules": [{"path": "/config", "who": "auth:", "allow": ["read"]}]}`;

const passwordFile = [
  '--password-file <file>',
  'take the password from this file, or - for stdin; by default one is made and printed',
] as const;
const SASL = "the user may also log in by SASL DIGEST-MD5 on ZooKeeper's port, which stores a weak hash beside the strong one";

export function addAccessCommands(
  parent: Command,
  verb: (work: (context: Context, ...args: never[]) => Promise<unknown>) => (...args: unknown[]) => Promise<void>,
): void {
  const access = parent
    .command('access')
    .description('say who may do what below a path: users, roles and rules')
    .addHelpText('after', accessForm);
  const add = (to: Command, form: string, description: string, work: Parameters<typeof verb>[0]): Command =>
    to.command(form).description(description).action(verb(work));
  add(access, 'init [administrator]', 'make the policy and its first administrator: a new user (default: admin), or any WHO', initAccess)
    .option('--closed', 'let nobody else in')
    .option(...passwordFile)
    .addHelpText('after', initForm);
  add(access, 'show', 'print users, roles and rules', showPolicy);
  add(access, 'grant <path> <who> <rights>', 'allow rights on a path and below it', grant).addHelpText('after', whoForm);
  add(access, 'deny <path> <who> [rights]', 'refuse rights (default: all), whatever other rules grant', deny).addHelpText('after', whoForm);
  add(access, 'revoke <path> <who> [rights]', 'take back what was granted or denied at this path (default: all)', revoke);
  add(access, 'close', 'refuse anonymous callers, and take back the grant on / to everybody', closeAccess);
  add(access, 'anonymous', 'serve callers that have not logged in, or refuse them', setAnonymous).addArgument(
    new Argument('<served>').choices(['on', 'off']),
  );
  add(access, 'apply <file>', 'replace roles and rules by those of a JSON file, or - for stdin, in one write', applyPolicy).addHelpText(
    'after',
    applyForm,
  );
  add(access, 'remove', 'delete the policy with all its users: the tree is open again', removePolicy).option('--force', 'really do it');

  const user = access.command('user').description('users with passwords');
  add(user, 'add <name>', 'make a user', addUser)
    .option(...passwordFile)
    .option('--sasl', SASL);
  add(user, 'password <name>', 'give a user a new password; its sessions go on', setPassword)
    .option(...passwordFile)
    .option('--sasl', SASL)
    .option('--no-sasl', 'no longer by SASL');
  add(user, 'remove <name>', 'remove a user from roles and rules, and disconnect its sessions', removeUser);

  const role = access.command('role').description('named sets of identities');
  add(role, 'add <name> [who...]', 'make a role, or add members to it', addToRole).addHelpText('after', whoForm);
  add(role, 'remove <name> [who...]', 'take members out; without any, remove the role and its rules', removeFromRole);
}
