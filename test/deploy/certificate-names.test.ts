import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { parseAllDocuments } from 'yaml';
import { repositoryRoot } from '../cluster/repository';

interface Certificate {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly dnsNames: readonly string[] };
}

const file = join(repositoryRoot, 'deploy', 'kubernetes', 'overlays', 'cert-manager', 'certificates.yaml');
const certificates = parseAllDocuments(readFileSync(file, 'utf8')).map((document) => document.toJS() as Certificate);
const pods = Array.from({ length: 9 }, (_, ordinal) => `grove-${ordinal}.grove-peers`);

test.each(
  certificates.filter(({ spec }) => spec.dnsNames !== undefined).map(({ metadata, spec }) => [metadata.name, spec.dnsNames] as const),
)('%s passes host name verification for every pod', (_, dnsNames) => {
  const certificate = {
    subject: { CN: '' },
    subjectaltname: dnsNames.map((name) => `DNS:${name}`).join(', '),
  } as unknown as PeerCertificate;
  for (const pod of pods) expect(checkServerIdentity(pod, certificate)).toBeUndefined();
});
