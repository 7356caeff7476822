/** Evaluates the checklist in docs/security.md, except for the parts in `health/exposure.ts`, which are also logged at startup. */
import type { PolicyView } from '@grove/tree';
import { policyMistakes } from '@grove/access-policy/policy-mistakes';
import { type QuotaUse } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import { isLoopback } from '../configuration/listen-host';
import type { ReloadingTls } from '../tls/reloading-tls';
import type { ReplicaFinding } from './findings';

const MISTAKES_NAMED = 10;
const PASSWORD_BYTES_MIN = 16;

export interface SecurityInputs {
  readonly configuration: Configuration;
  readonly certificates: readonly ReloadingTls[];
  /** Null if the cluster has no policy, and undefined while that is unknown. */
  readonly policy: PolicyView | null | undefined;
  readonly quotas: readonly QuotaUse[];
  /** Null until the superuser has logged in at this replica with a password. */
  readonly superuserPasswordBytes: number | null;
}

export function securityFindings(inputs: SecurityInputs): ReplicaFinding[] {
  return [certificates, rules, missingMeasures].flatMap((check) => [...check(inputs)]);
}

function warning(name: string, problem: string, remedy: string): ReplicaFinding {
  return { severity: 'warning', name, problem, remedy };
}

function note(name: string, problem: string, remedy: string): ReplicaFinding {
  return { severity: 'note', name, problem, remedy };
}

function* certificates(inputs: SecurityInputs): Iterable<ReplicaFinding> {
  const remedy = 'correct the files; no restart is needed';
  for (const { side, lastRejection } of inputs.certificates) {
    if (lastRejection !== '')
      yield warning(
        'certificate-unusable',
        `the new ${side} certificate files were rejected, so the previous ones are in use until a restart: ${lastRejection}`,
        remedy,
      );
  }
}

function rules({ policy }: SecurityInputs): Iterable<ReplicaFinding> {
  const mistakes = policy ? policyMistakes(policy.document).slice(0, MISTAKES_NAMED) : [];
  return mistakes.map(({ message }) => warning('rule-ineffective', message, 'correct the policy; see `grove access show`'));
}

/** These are reported once a cluster has a policy. Until then, they would only distract from `no-access-control`. */
function* missingMeasures({ configuration, policy, quotas, superuserPasswordBytes }: SecurityInputs): Iterable<ReplicaFinding> {
  const { listenHost, engine, audit, backup } = configuration;
  if (isLoopback(listenHost)) return;
  if ((superuserPasswordBytes ?? Infinity) < PASSWORD_BYTES_MIN)
    yield warning(
      'superuser-password-weak',
      `the superuser's password is shorter than ${PASSWORD_BYTES_MIN} characters`,
      'set --superuser-digest for a password from `openssl rand -hex 16`',
    );
  if (!policy) return;
  if (engine.superuserDigest === '' && engine.superuserX509 === '')
    yield note(
      'no-superuser',
      'no superuser is configured, so a mistake in the policy can lock everyone out',
      'set --superuser-x509 or --superuser-digest',
    );
  if (audit === null) yield note('no-audit-log', 'writes, denials and failed logins are not recorded', 'set --audit-log');
  if (quotas.length === 0 && policy.document.rules.some(({ allow }) => allow?.includes('create')))
    yield note(
      'no-quotas',
      'no subtree has a quota, so one application can fill the cluster',
      "set a quota on each team's subtree with `grove quota set`",
    );
  if (backup.location !== null && backup.recipients.length === 0)
    yield note('backup-unencrypted', 'the continuous backup is not encrypted, and includes password hashes', 'set --backup-recipients');
}
