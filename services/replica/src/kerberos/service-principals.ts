import type { AcceptorName } from '@grove/platform/gssapi';

/** The service that ZooKeeper's clients ask for unless they are configured otherwise. */
const DEFAULT_SERVICE = 'zookeeper';
/** Services whose keys a host's keytab often holds for other programs. */
const HOST_SERVICE = /^(?:host|HTTP)\//;

export interface ServicePrincipals {
  /** The principals of the keytab for which tickets are accepted. */
  readonly principals: readonly string[];
  readonly names: readonly AcceptorName[];
  /** True if the keytab has several services, and nothing shows which of them is ZooKeeper's. */
  readonly isAmbiguous: boolean;
}

/**
 * Selects the service principals among those of a keytab. ZooKeeper accepts tickets only for the principal in its JAAS file, so a ticket
 * for another service that shares the keytab must not log in. Throws if a `configured` principal has no key.
 */
export function servicePrincipals(
  inKeytab: readonly string[],
  configured: readonly string[],
  defaultRealm: string | null,
): ServicePrincipals {
  if (configured.length > 0) {
    const principals = configured.map((configuredName) => {
      const found = inKeytab.find((name) => name === configuredName || name === `${configuredName}@${defaultRealm ?? realmOf(name)}`);
      if (found !== undefined) return found;
      throw new Error(
        `the keytab has no key for ${configuredName}, only for ${inKeytab.join(', ')}. Correct --kerberos-principal, or add the key with kadmin's ktadd`,
      );
    });
    return { principals, names: principals.map((principal) => ({ principal })), isAmbiguous: false };
  }
  const principals =
    [inKeytab.filter((name) => serviceOf(name) === DEFAULT_SERVICE), inKeytab.filter((name) => !HOST_SERVICE.test(name))].find(
      (found) => found.length > 0,
    ) ?? inKeytab;
  // Naming services instead of principals admits the keys of hosts that are added to the keytab later.
  const services = new Set(principals.flatMap((name) => serviceOf(name) ?? []));
  const accounts = principals.filter((name) => serviceOf(name) === null);
  return {
    principals,
    names: [
      ...[...new Set([...services, DEFAULT_SERVICE])].map((service) => ({ service })),
      ...accounts.map((principal) => ({ principal })),
    ],
    isAmbiguous: services.size + accounts.length > 1,
  };
}

export function realmOf(principal: string): string {
  return principal.slice(principal.lastIndexOf('@') + 1);
}

/** Returns null unless the principal has the form SERVICE/HOST@REALM. */
function serviceOf(principal: string): string | null {
  return /^([^/@\\]+)\/[^/@]+@/.exec(principal)?.[1] ?? null;
}
