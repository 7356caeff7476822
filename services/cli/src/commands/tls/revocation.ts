/** Implements `grove tls revoke` and `grove tls list`. The revocations are part of the access policy. */
import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, changePolicy, currentPems, examine, readPolicy, type GroveClient, type RevokedCertificate } from '@grove/typescript';
import { allowsKeyUsage } from '@grove/platform/key-usage';
import { subjectOfLines } from '@grove/access-policy/certificate-subject';
import type { Context } from '../../client/context';
import { withPolicy } from '../../client/policy-edit';
import { CliError, hasCode } from '../../errors/cli-error';
import { commandLine } from '../../output/command-line';
import { json, table } from '../../output/format';
import { REPLICA_COMMON_NAME, clientCertificates, issuedNames, readCertificate, readChain } from '../../tls/certificate-directory';
import { keyHashOf } from '../../tls/certificates';

const NO_POLICY: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'revocations are stored in the access policy, and this cluster has none; create it with `grove access init`'],
]);
const REPLACE_CA = 'replace the CAs instead (see docs/operations/tls.md)';

interface Certificate extends RevokedCertificate {
  readonly file: string;
  readonly validUntil: string;
}

export async function revokeCertificates(context: Context, words: readonly string[], { dir }: { readonly dir: string }): Promise<void> {
  const selections = words.map((word) => ({ word, certificates: filesOf(word, dir).map(certificateOf) }));
  const certificates = selections.flatMap((selection) => selection.certificates);
  const ownCert = context.connection.tls === undefined ? undefined : currentPems(context.connection.tls).cert;
  const ownKey = ownCert === undefined ? null : keyHashOf(new X509Certificate(ownCert));
  const revoked = certificates.map(({ key, subject }) => ({ key, subject }));
  await withPolicy(
    context,
    async (client) => {
      const peerCas = await readPeerCas(context, client);
      for (const { file } of certificates) requireClientCertificate(file, peerCas);
      await changePolicy(client, (policy) => {
        const byKey = new Map(policy.revoked?.map((each) => [each.key, each]));
        for (const selection of selections) requireOneValidKey(selection.word, selection.certificates, byKey);
        const own = certificates.find(({ key }) => key === ownKey);
        if (own !== undefined)
          throw new CliError(
            `this command authenticates with ${own.file}, so revoking it could lock you out; replace it with \`grove tls client NAME --force\`, and run the command that it prints`,
          );
        for (const each of revoked) byKey.set(each.key, each);
        return { ...policy, revoked: [...byKey.values()] };
      });
    },
    NO_POLICY,
  );
  const lines = certificates.map(({ file, subject }) => `revoked ${file} (${subject})\n`);
  context.terminal.out(context.output === 'json' ? json({ revoked }) : lines.join(''));
}

async function readPeerCas({ auth, connection, timeoutMs, endpoints }: Context, client: GroveClient): Promise<X509Certificate[]> {
  const { peerCas = [] } = await examine(client.endpoint ?? endpoints[0] ?? '', { auth, timeoutMs, ...connection });
  return peerCas.map((pem) => new X509Certificate(pem));
}

/** Replicas check revocations only for clients, so revoking any other certificate would leave its key in use. */
function requireClientCertificate(file: string, peerCas: readonly X509Certificate[]): void {
  const { certificate } = readCertificate(file);
  const isPeer = [certificate, ...readChain(file)].some((each) => peerCas.some((ca) => each.checkIssued(ca) && each.verify(ca.publicKey)));
  if (certificate.ca || isPeer || certificate.subject === `CN=${REPLICA_COMMON_NAME}` || !allowsKeyUsage(certificate, 'clientAuth'))
    throw new CliError(
      `${file} belongs to a ${certificate.ca ? 'CA' : 'host'}, and only client certificates can be revoked; ${REPLACE_CA}`,
    );
}

/** A revocation is permanent, and a name with several valid keys could mean the replaced key or all of them. */
function requireOneValidKey(name: string, certificates: readonly Certificate[], revoked: ReadonlyMap<string, unknown>): void {
  const valid = certificates.filter(({ key, validUntil }) => !revoked.has(key) && Date.parse(validUntil) >= Date.now());
  if (new Set(valid.map(({ key }) => key)).size <= 1) return;
  const [current, ...replaced] = certificates.map(({ file }) => file);
  throw new CliError(
    `${name} has ${valid.length} valid keys, so nothing was revoked. To revoke only the replaced keys, run ` +
      `\`${commandLine(['grove', 'tls', 'revoke', ...replaced])}\`; to revoke the current key too, add ${current}`,
  );
}

export async function listCertificates(context: Context, { dir }: { readonly dir: string }): Promise<void> {
  const revoked = await withPolicy(context, (client) =>
    readPolicy(client).then(
      ({ policy }) => policy.revoked ?? [],
      (error: unknown) => {
        if (hasCode(error, ErrorCode.NONODE)) return [];
        throw error;
      },
    ),
  );
  const issued = [
    ...issuedNames(dir, 'hosts').flatMap((host) => ['peer.crt', 'server.crt'].map((name) => join(dir, 'hosts', host, name))),
    ...clientNames(dir).flatMap((name) => clientCertificates(dir, name)),
  ].map(certificateOf);
  const rows = [
    ...issued.map(({ key, subject, validUntil, file }) => {
      const status = revoked.some((each) => each.key === key) ? 'revoked' : Date.parse(validUntil) < Date.now() ? 'expired' : 'valid';
      return { subject, status, validUntil, key, file };
    }),
    ...revoked
      .filter(({ key }) => !issued.some((each) => each.key === key))
      .map(({ key, subject }) => ({ subject, status: 'revoked', validUntil: null, key, file: null })),
  ];
  const cells = rows.map((row) => [row.subject, row.status, row.validUntil?.slice(0, 10) ?? '-', row.key.slice(0, 16), row.file ?? '-']);
  context.terminal.out(context.output === 'json' ? json(rows) : table([['SUBJECT', 'STATUS', 'VALID UNTIL', 'KEY', 'FILE'], ...cells]));
}

function clientNames(dir: string): string[] {
  return [...new Set([...issuedNames(dir, 'clients'), ...issuedNames(dir, 'replaced')])];
}

function filesOf(word: string, dir: string): string[] {
  const files = clientNames(dir).includes(word) ? clientCertificates(dir, word) : [];
  if (files.length > 0) return files;
  if (statSync(word, { throwIfNoEntry: false })?.isFile() === true) return [word];
  throw new CliError(
    issuedNames(dir, 'hosts').includes(word)
      ? `${word} is a host, and only client certificates can be revoked; ${REPLACE_CA}`
      : `${word} is neither a client in ${dir} nor a certificate file; \`grove tls list\` shows the certificates`,
  );
}

function certificateOf(file: string): Certificate {
  const { certificate } = readCertificate(file);
  // For an empty subject, Node.js can return undefined, although the declared type is string.
  const subject = subjectOfLines(certificate.subject || '');
  return {
    file,
    subject,
    key: keyHashOf(certificate),
    validUntil: new Date(certificate.validTo).toISOString(),
  };
}
