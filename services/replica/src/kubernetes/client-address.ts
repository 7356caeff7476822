import { X509Certificate } from 'node:crypto';
import { podHost, type StatefulSet } from '../configuration/stateful-set';
import type { Tls } from '../configuration/tls';

/** Chooses the client addresses that the pods of a StatefulSet advertise. */
export class ClientAddresses {
  /** `namespace` is null if it is unknown. `tls` is this pod's client TLS, whose certificate can be reloaded. */
  constructor(
    private readonly statefulSet: StatefulSet,
    private readonly namespace: string | null,
    private readonly tls: Pick<Tls, 'cert'> | null,
  ) {}

  /** Returns a pod's address. It includes the namespace, unless clients could not verify the certificate against that name. */
  of(replica: number): string {
    const [short, qualified] = this.hostsOf(replica);
    return `${qualified !== undefined && this.isCovered(qualified) ? qualified : short}:${this.statefulSet.clientPort}`;
  }

  /** Returns the address that should replace a pod's stored address, or null. An address that an operator has chosen is kept. */
  replacementOf(replica: number, stored: string): string | null {
    if (!this.hostsOf(replica).some((host) => stored === `${host}:${this.statefulSet.clientPort}`)) return null;
    const address = this.of(replica);
    return address === stored ? null : address;
  }

  private hostsOf(replica: number): readonly [short: string] | readonly [short: string, qualified: string] {
    const short = podHost(this.statefulSet, replica - 1);
    return this.namespace === null ? [short] : [short, `${short}.${this.namespace}.svc`];
  }

  /** Applies the strictest rules that clients use: the subject's common name and partial wildcards do not count. */
  private isCovered(host: string): boolean {
    if (this.tls === null) return true;
    return new X509Certificate(this.tls.cert).checkHost(host, { subject: 'never', partialWildcards: false }) !== undefined;
  }
}
