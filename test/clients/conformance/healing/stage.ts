import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { changePolicy, createPolicy, listSessions, newUser, type AccessPolicy, type GroveClient } from '@grove/typescript';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../../cluster/grove-cluster';
import { superuser } from '../../../cluster/superuser';
import type { TestCredentials } from '../test-clusters';

/** The timeout of every session. It is short, so that sessions expire soon. */
export const SESSION_TIMEOUT_MS = 4_000;
export const TOKEN_LIFETIME_MS = 5_000;
/** The time in which everything must work again. It is generous, so that only an object that stays broken exceeds it. */
export const HEALING_MS = 40_000;

/** The time for calls to reach their waiting state, which no driver reports. */
export const SETTLING_MS = 1_000;

export type CredentialKind = 'password' | 'token';

/** An account that all services of one kind of credential share. */
export interface Account {
  /** The account's identity, as the policy and the list of sessions name it. */
  readonly identity: string;
  /** The variables that give a program the cluster's address and the account's credential file. */
  readonly environment: Readonly<Record<string, string>>;
}

export const USER = 'service';

/** A closed cluster, its operator, and the credential files of its services. */
export class Stage {
  readonly accounts: Readonly<Record<CredentialKind, Account>>;
  /** While this is true, the token file is not renewed. */
  isIssuerDown = false;
  private passwords = 0;
  private readonly issuing = setInterval(() => this.isIssuerDown || this.issueToken(), TOKEN_LIFETIME_MS / 5);

  private constructor(
    readonly cluster: GroveCluster,
    private readonly operator: Recipes,
    private readonly signer: TestCredentials['signer'],
  ) {
    const environment = { GROVE_ENDPOINTS: cluster.endpoints().join(',') };
    this.accounts = {
      password: { identity: `user:${USER}`, environment: { ...environment, GROVE_AUTH_FILE: this.file('auth') } },
      token: { identity: 'oidc:robot', environment: { ...environment, GROVE_TOKEN_FILE: this.file('token') } },
    };
  }

  static async start(signer: TestCredentials['signer'] & { readonly keySet: string }, keysFile: string): Promise<Stage> {
    const flags = {
      ...superuser.flags,
      'token-issuer': signer.issuer,
      'token-keys': keysFile,
      'session-timeout-max-ms': SESSION_TIMEOUT_MS,
      'session-timeout-default-ms': SESSION_TIMEOUT_MS,
    };
    const cluster = await GroveCluster.start({ name: 'healing', flags });
    const stage = new Stage(cluster, await connectRecipes({ endpoints: cluster.endpoints(), auth: superuser.auth }), signer);
    await createPolicy(stage.admin, {
      anonymous: false,
      users: [await newUser(USER, 'initial')],
      roles: [{ name: 'admin', members: ['oidc:operator'] }],
      rules: [],
    });
    await stage.setAccess(true);
    stage.replaceFile('auth', `password:${USER}:initial\n`);
    stage.issueToken();
    return stage;
  }

  /** A superuser's client. It changes when its session is replaced. */
  get admin(): GroveClient {
    return this.operator.client;
  }

  file(name: string): string {
    return join(this.cluster.directory, name);
  }

  /** Grants or revokes all permissions of both accounts. */
  setAccess(isGranted: boolean): Promise<void> {
    const rules: AccessPolicy['rules'] = Object.values(this.accounts).map(({ identity }) => ({
      path: '/',
      who: identity,
      allow: ['read', 'write', 'create', 'delete'],
    }));
    return changePolicy(this.admin, (policy) => ({ ...policy, rules: isGranted ? rules : [] }));
  }

  /** Changes the user's password in the cluster. Returns a function that puts it into the file. */
  async changePassword(): Promise<() => void> {
    const password = `secret ${++this.passwords}`;
    const user = await newUser(USER, password);
    await changePolicy(this.admin, (policy) => ({ ...policy, users: policy.users.map(({ id }) => ({ ...user, id })) }));
    return () => this.replaceFile('auth', `password:${USER}:${password}\n`);
  }

  /** Returns the IDs of the services' sessions. They cannot be found by identity, which a token gives only to a `Session` stream. */
  async sessionIds(): Promise<number[]> {
    const sessions = await listSessions(this.cluster.endpoint(await this.cluster.leader()), {}, { auth: superuser.auth });
    return sessions.map(({ sessionId }) => sessionId).filter((id) => id !== this.admin.sessionId);
  }

  async close(): Promise<void> {
    clearInterval(this.issuing);
    await this.operator.close();
    await this.cluster.close();
  }

  private issueToken(): void {
    this.replaceFile('token', this.signer.token({ sub: 'robot', exp: Math.ceil((Date.now() + TOKEN_LIFETIME_MS) / 1_000) }));
  }

  private replaceFile(name: string, text: string): void {
    writeFileSync(this.file(`${name}.new`), text);
    renameSync(this.file(`${name}.new`), this.file(name));
  }
}
