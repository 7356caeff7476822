import type { ALLOWABLE_TOPICS } from '../topics';

/** A setting of `grove-replica`. */
export interface Setting {
  readonly flag: string;
  /** Null for a switch. */
  readonly value: string | null;
  readonly reason: string;
  /** True if `value` only describes what the operator must supply. */
  readonly placeholder?: true;
}

export const SEVERITIES = ['blocker', 'warning', 'note'] as const;

/** A blocker stops `grove migrate run`. A warning describes a difference that clients can observe. */
export interface Finding {
  readonly severity: (typeof SEVERITIES)[number];
  readonly topic: string;
  readonly message: string;
}

/** Collects settings and findings. A repeated flag or message is recorded once. */
export class Assessment {
  readonly settings: Setting[] = [];
  readonly findings: Finding[] = [];

  /** @param isLive Whether ZooKeeper's clients are to move to Grove while they run. */
  constructor(readonly isLive = false) {}

  set(flag: string, value: string | number | null, reason: string): void {
    this.add({ flag, value: value === null ? null : String(value), reason });
  }

  /** Adds a setting whose value the operator must supply. */
  requireInput(flag: string, value: string, reason: string): void {
    this.add({ flag, value, reason, placeholder: true });
  }

  find(severity: Finding['severity'], topic: string, message: string): void {
    if (this.findings.every((finding) => finding.message !== message)) this.findings.push({ severity, topic, message });
  }

  /** Adds a finding that blocks only a live switch. After an offline conversion, the operator has time to correct the replicas. */
  blockLive(topic: (typeof ALLOWABLE_TOPICS)[number], message: string): void {
    if (this.isLive) this.find('blocker', topic, message);
    else this.find('warning', topic, `${message}. This blocks a live switch, unless it is run with --allow ${topic}`);
  }

  private add(setting: Setting): void {
    if (this.settings.every(({ flag }) => flag !== setting.flag)) this.settings.push(setting);
  }
}
