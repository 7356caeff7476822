import type { Command } from 'commander';
import { lazily, parsePositiveInteger, type Handler, type ToAction } from '../declaration';

const keepSecrets = lazily(async () => (await import('./keep-secrets.ts')).keepSecrets);
const initTls = lazily(async () => (await import('./tls.ts')).initTls);
const issueHosts = lazily(async () => (await import('./tls.ts')).issueHosts);
const issueClients = lazily(async () => (await import('./tls.ts')).issueClients);
const renewTls = lazily(async () => (await import('./tls.ts')).renewTls);
const revokeCertificates = lazily(async () => (await import('./revocation.ts')).revokeCertificates);
const listCertificates = lazily(async () => (await import('./revocation.ts')).listCertificates);

const tlsHelp = `
Only revoke and list contact the cluster, as a superuser. The directory holds:
  ca/             the CAs for peers and for clients, valid for ten years; keep them secret and off the hosts
  hosts/HOST/     the certificates and keys of one replica, and its settings in grove.env
  clients/NAME/   the certificate and key of the identity x509:CN=NAME
  replaced/NAME/  the client certificates that --force has replaced, so that they can be revoked

Examples:
  grove tls init host1 host2 host3 --name grove.example.com
  grove tls client billing-app
  grove tls renew
  grove tls revoke billing-app`;

const revokeHelp = `
A name selects the client's certificates, and is refused if several of its keys are valid: name their files instead.
A revocation lasts as long as the access policy. It applies to the key, so it covers renewed certificates too.
To give the client a new key, run "grove tls client NAME --force". A replica's certificate cannot be revoked.`;

export const DAYS = 365;
export const DIR = ['--dir <dir>', 'directory of the CAs and certificates', 'grove-tls'] as const;
const FORCE = [
  '--force',
  "replace existing certificates and keys; the old ones stay valid until they expire, unless you revoke a client's",
] as const;

export function addTlsCommands(parent: Command, toAction: ToAction): void {
  const tls = parent
    .command('tls')
    .description('create, renew and revoke certificates for replicas and clients')
    .addHelpText('after', tlsHelp);
  const add = (form: string, description: string, handler: Handler, days?: number): Command =>
    tls
      .command(form)
      .description(description)
      .option(...DIR)
      .option(
        '--days <days>',
        `lifetime of the certificates${days === undefined ? ' (default: as before)' : ''}`,
        parsePositiveInteger,
        days,
      )
      .action(toAction(handler, 'local'));
  tls
    .command('keep-secrets <plan...>', { hidden: true })
    .description('internal to the Helm chart: create and renew the certificates in its Secrets')
    .action(toAction(keepSecrets, 'local'));
  const forHosts = (command: Command): Command =>
    command
      .option(
        '--name <name>',
        "another name or IP address for every host's certificates, such as that of a load balancer; repeatable",
        (name: string, before: readonly string[] | undefined) => [...(before ?? []), name],
      )
      .option('--install-dir <dir>', 'directory on the hosts to which you will copy the files (default: /etc/grove/tls)');
  forHosts(
    add('init <host...>', 'create the CAs, certificates for the hosts as --members names them, and one for the superuser', initTls, DAYS),
  );
  forHosts(
    add(
      'host <host...>',
      'issue certificates for more hosts; by default, with the --name and --install-dir of the existing ones',
      issueHosts,
      DAYS,
    ),
  ).option(...FORCE);
  add('client <name...>', 'issue client certificates', issueClients, DAYS).option(...FORCE);
  add('renew [name...]', 'renew the certificates of these hosts and clients (default: all), keeping their keys and names', renewTls);
  tls
    .command('revoke <name-or-file...>')
    .description('revoke client certificates in the cluster, and end their sessions and streams')
    .option(...DIR)
    .addHelpText('after', revokeHelp)
    .action(toAction(revokeCertificates));
  tls
    .command('list')
    .description("list the directory's certificates and the cluster's revocations")
    .option(...DIR)
    .action(toAction(listCertificates));
}
