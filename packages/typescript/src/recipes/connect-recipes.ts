import { connect, hasRenewableCredentials, pause, withEnvironment, type Acl, type ConnectOptions } from '../index';
import { Recipes } from './recipes';
import { Sessions, type SessionsPorts } from './sessions';

/** Options for {@link connectRecipes}. */
export interface RecipesOptions extends ConnectOptions {
  /** The ACL of every znode that the recipes create. Default: the ACL of its nearest existing ancestor. */
  readonly acl?: readonly Acl[];
}

/**
 * Connects to a cluster and returns the recipes. If the session ends later, a new one is opened automatically, in the same cluster.
 * @throws {@link GroveError} CONNECTIONLOSS, AUTHFAILED or WRONGCLUSTER, as for {@link connect}.
 */
export async function connectRecipes(options: RecipesOptions = {}): Promise<Recipes> {
  const resolved = withEnvironment(options);
  const { acl, ...clientOptions } = resolved;
  const first = await connect(clientOptions);
  const ports: SessionsPorts = {
    hasRenewableCredentials: hasRenewableCredentials(resolved),
    open: (signal) => {
      const { clusterId } = sessions.latest;
      return connect({
        ...clientOptions,
        // `auth` can be a getter that follows a file.
        auth: resolved.auth ?? [],
        ...(clusterId !== null && { clusterId, skipOtherClusters: true }),
        ...(signal !== undefined && { signal }),
      });
    },
    sleep: (ms, signal) => pause(ms, signal).catch(() => undefined),
  };
  const sessions: Sessions = new Sessions(first, ports, acl);
  return new Recipes(sessions);
}
