import { Argument, type Command } from 'commander';
import { lazily, parsePositiveInteger, type Handler, type ToAction } from '../declaration';
import { parseBytes, parseLimit } from '../quota/quota-commands';
import { DAYS, DIR } from '../tls/tls-commands';

const applyPolicy = lazily(async () => (await import('./access-policy.ts')).applyPolicy);
const closeAccess = lazily(async () => (await import('./access-policy.ts')).closeAccess);
const initAccess = lazily(async () => (await import('./access-policy.ts')).initAccess);
const removePolicy = lazily(async () => (await import('./access-policy.ts')).removePolicy);
const setAnonymous = lazily(async () => (await import('./access-policy.ts')).setAnonymous);
const showPolicy = lazily(async () => (await import('./access-policy.ts')).showPolicy);
const addToRole = lazily(async () => (await import('./access-rules.ts')).addToRole);
const deny = lazily(async () => (await import('./access-rules.ts')).deny);
const grant = lazily(async () => (await import('./access-rules.ts')).grant);
const removeFromRole = lazily(async () => (await import('./access-rules.ts')).removeFromRole);
const revoke = lazily(async () => (await import('./access-rules.ts')).revoke);
const undeny = lazily(async () => (await import('./access-rules.ts')).undeny);
const addTeam = lazily(async () => (await import('./access-team.ts')).addTeam);
const addUser = lazily(async () => (await import('./access-users.ts')).addUser);
const removeUser = lazily(async () => (await import('./access-users.ts')).removeUser);
const setPassword = lazily(async () => (await import('./access-users.ts')).setPassword);

/** Declares `grove access` and its subcommands. */

const identityHelp = `
An identity is one of:
  user:NAME                 a cluster user, authenticated by password or SASL
  role:NAME                 the members of a role; the role "admin" has full access
  oidc:NAME, group:NAME     the subject or a group of a bearer token (see grove-replica --token-issuer)
  k8s:NAMESPACE/ACCOUNT     a Kubernetes service account; k8s:NAMESPACE/* matches a whole namespace
  x509:SUBJECT, spiffe://…  a client certificate
  kerberos:NAME             a Kerberos principal, after mapping (see grove-replica --kerberos-keytab)
  ip:BLOCK/BITS             clients in an IP address range
  digest:USER:HASH          a ZooKeeper digest identity
  auth:                     any authenticated client
  world:anyone              any client

Permissions are "all", or a comma-separated list of read, write, create, delete and admin (change a znode's ACL).

A rule applies to its path and all descendants, which need not exist yet. A deny rule overrides every grant, and
anything not granted is denied. The znode's own ACL must also allow the operation. Paths and identities have no
wildcards.`;

const accessHelp = `${identityHelp}

Examples:
  grove --auth digest:super:SECRET access init alice     create the first administrator and print the password
  export GROVE_AUTH=password:alice:PASSWORD
  grove access user add billing-app
  grove access role add billing user:billing-app group:billing
  grove access grant /billing role:billing all
  grove access deny /billing/keys group:interns`;

const initHelp = `
Requires the superuser that is configured on the replicas. The superuser can also restore access if you lock
yourself out. Afterwards, only administrators have access. For a cluster that is in use, pass --open, grant each
client its paths, and then run "grove access close". A policy without users and rules keeps its roles.

Examples:
  grove --auth digest:super:SECRET access init alice
  grove --auth digest:super:SECRET access init group:platform --open`;

const applyHelp = `
The file uses the format that "grove access show --json" prints. Users and revoked certificates are not changed.

  {"anonymous": false,
   "roles": [{"name": "admin", "members": ["user:alice"]}],
   "rules": [{"path": "/config", "who": "auth:", "allow": ["read"]}]}`;

const teamHelp = `
Run it as the superuser, where the certificates of "grove tls init" are. It prints the variables that the team needs.
It refuses the subtree of another quota, and checks that the cluster accepts the certificate.
It is safe to repeat: an existing certificate, subtree or quota is kept, and only the limits that you name change.`;

const passwordFile = ['--password-file <file>', 'read the password from a file, or - for stdin (default: generate and print one)'] as const;
const allowShort = ['--allow-short-password', 'accept a password of fewer than 16 characters'] as const;
const SASL = 'also allow SASL DIGEST-MD5 on the ZooKeeper port; stores an additional, weaker password hash';

export function addAccessCommands(parent: Command, toAction: ToAction): void {
  const access = parent
    .command('access')
    .description('manage the access policy: users, roles and path rules')
    .addHelpText('after', accessHelp);
  const add = (to: Command, form: string, description: string, work: Handler): Command =>
    to.command(form).description(description).action(toAction(work));
  add(
    access,
    'init [administrator]',
    'create the access policy and its first administrator. The administrator is either a new user (default name: admin) or an existing identity such as group:NAME',
    initAccess,
  )
    .option('--open', 'let all clients keep their access until grove access close')
    .option(...passwordFile)
    .option(...allowShort)
    .addHelpText('after', initHelp);
  add(access, 'show', 'show users, roles and rules', showPolicy);
  add(access, 'grant <path> <identity> <permissions>', 'grant permissions on a subtree', grant).addHelpText('after', identityHelp);
  add(
    access,
    'deny <path> <identity> [permissions]',
    'deny permissions (default: all) on a subtree, overriding any grant',
    deny,
  ).addHelpText('after', identityHelp);
  add(
    access,
    'revoke <path> <identity> [permissions]',
    'remove granted permissions (default: all) at a path; never lifts a denial',
    revoke,
  );
  add(access, 'undeny <path> <identity> [permissions]', 'lift the denial of permissions (default: all) at a path', undeny);
  add(
    access,
    'close',
    'restrict access to what the rules grant: reject anonymous clients and revoke the grant to world:anyone on /',
    closeAccess,
  );
  add(access, 'anonymous', 'allow (on) or reject (off) unauthenticated clients', setAnonymous).addArgument(
    new Argument('<state>').choices(['on', 'off']),
  );
  add(
    access,
    'apply <file>',
    'atomically replace all roles and rules with those in a JSON file (use - for stdin)',
    applyPolicy,
  ).addHelpText('after', applyHelp);
  add(
    access,
    'remove',
    'open the cluster to every client: delete the access policy with all users and revocations, leaving only znode ACLs in effect',
    removePolicy,
  ).option('--force', 'confirm that you want to delete the policy and all users');

  const team = access.command('team').description('give a team its own part of the cluster');
  add(team, 'add <name>', 'issue a certificate, and give it a subtree with a quota', addTeam)
    .option('--path <path>', 'the subtree (default: /NAME)')
    .option('-N, --count <number>', 'hard limit on the number of znodes (default: 100000)', parseLimit)
    .option('-B, --bytes <number>', 'hard limit on the total data size, in bytes (default: 104857600)', parseBytes)
    .option(...DIR)
    .option('--days <days>', 'lifetime of the certificate', parsePositiveInteger, DAYS)
    .addHelpText('after', teamHelp);

  const user = access.command('user').description('manage users that authenticate with a password');
  add(user, 'add <name>', 'create a user', addUser)
    .option(...passwordFile)
    .option(...allowShort)
    .option('--sasl', SASL);
  add(user, 'password <name>', "change a user's password, and end the user's sessions and streams", setPassword)
    .option(...passwordFile)
    .option(...allowShort)
    .option('--keep-sessions', 'keep the sessions and streams that used the old password, for a planned rotation')
    .option('--sasl', SASL)
    .option('--no-sasl', 'disable SASL authentication for the user');
  add(user, 'remove <name>', "delete a user, remove the user from all roles and rules, and disconnect the user's sessions", removeUser);

  const role = access.command('role').description('manage roles (named sets of identities)');
  add(role, 'add <name> [identity...]', 'create a role or add members to it', addToRole).addHelpText('after', identityHelp);
  add(
    role,
    'remove <name> [identity...]',
    "remove members from a role, or delete the role and its rules if none are given; former members keep the role's denials",
    removeFromRole,
  );
}
