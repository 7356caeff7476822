/** Implements `grove tls revoke` and `grove tls list`. The revocations are part of the access policy. */
import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, changePolicy, currentPems, readPolicy, type RevokedCertificate } from '@grove/client';
import { subjectOfLines } from '@grove/wire';
import type { Context } from '../../client/context';
import { withPolicy } from '../../client/policy-edit';
import { CliError, hasCode } from '../../errors/cli-error';
import { json, table } from '../../output/format';
import { REPLICA_COMMON_NAME, clientCertificates, issuedNames, readCertificate } from '../../tls/certificate-directory';
import { keyHashOf } from '../../tls/certificates';

const NO_POLICY: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'revocations are stored in the access policy, and this cluster has none; create it with `grove access init`'],
]);
const REPLACE_CA = 'replace the CAs instead (see docs/operations/tls.md)';

interface Certificate extends RevokedCertificate {
  readonly file: string;
  readonly validUntil: string;
  readonly isAuthority: boolean;
}

export async function revokeCertificates(context: Context, words: readonly string[], { dir }: { readonly dir: string }): Promise<void> {
  const certificates = words.flatMap((word) => filesOf(word, dir)).map(certificateOf);
  const ownCert = context.connection.tls === undefined ? undefined : currentPems(context.connection.tls).cert;
  const ownKey = ownCert === undefined ? null : keyHashOf(new X509Certificate(ownCert));
  for (const { file, key, subject, isAuthority } of certificates) {
    if (isAuthority || subject === `CN=${REPLICA_COMMON_NAME}`)
      throw new CliError(`${file} belongs to a ${isAuthority ? 'CA' : 'host'}, and only client certificates can be revoked; ${REPLACE_CA}`);
    if (key === ownKey)
      throw new CliError(
        `this command authenticates with ${file}, so revoking it could lock you out; replace it with \`grove tls client NAME --force\`, and run the command that it prints`,
      );
  }
  const revoked = certificates.map(({ key, subject }) => ({ key, subject }));
  await withPolicy(
    context,
    (client) =>
      changePolicy(client, (policy) => {
        const byKey = new Map([...(policy.revoked ?? []), ...revoked].map((each) => [each.key, each]));
        return { ...policy, revoked: [...byKey.values()] };
      }),
    NO_POLICY,
  );
  const lines = certificates.map(({ file, subject }) => `revoked ${file} (${subject})\n`);
  context.terminal.out(context.output === 'json' ? json({ revoked }) : lines.join(''));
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
    isAuthority: certificate.ca,
  };
}
