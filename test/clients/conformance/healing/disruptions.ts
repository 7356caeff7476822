import { terminateSession } from '@grove/typescript';
import { grove } from '../../../cluster/grove-command';
import { superuser } from '../../../cluster/superuser';
import { pause, until } from '../../../cluster/until';
import { HEALING_MS, SESSION_TIMEOUT_MS, TOKEN_LIFETIME_MS, USER, type CredentialKind, type Stage } from './stage';

/** How long a cause lasts after it has taken effect, so that each client is refused more than once. */
const REFUSED_MS = 2_500;

export interface Disruption {
  /** The kind of credential with which the table runs this disruption. */
  readonly credential: CredentialKind;
  /** True if every client must report a new session afterwards. */
  readonly endsSessions: boolean;
  /** Resolves once the cause has gone again. `pids` are the services' processes. */
  readonly run: (stage: Stage, pids: readonly number[]) => Promise<void>;
}

async function closeSessions(stage: Stage): Promise<void> {
  const endpoint = stage.cluster.endpoint(await stage.cluster.leader());
  const outcomes = await Promise.allSettled(
    (await stage.sessionIds()).map((id) => terminateSession(endpoint, id, { auth: superuser.auth, force: true })),
  );
  // A session may have ended since it was listed.
  for (const outcome of outcomes) if (outcome.status === 'rejected') expect(outcome.reason).toMatchObject({ name: 'SESSIONEXPIRED' });
}

async function withoutAccess(stage: Stage, action: () => Promise<void>): Promise<void> {
  await stage.setAccess(false);
  await action();
  await pause(REFUSED_MS);
  await stage.setAccess(true);
}

export const disruptions: Readonly<Record<string, Disruption>> = {
  'an expired session': {
    credential: 'password',
    endsSessions: true,
    run: async (stage, pids) => {
      for (const pid of pids) process.kill(pid, 'SIGSTOP');
      try {
        await until('all sessions have expired', HEALING_MS, async () => (await stage.sessionIds()).length === 0);
      } finally {
        for (const pid of pids) process.kill(pid, 'SIGCONT');
      }
    },
  },

  'a closed session': { credential: 'token', endsSessions: true, run: closeSessions },

  'a changed password': {
    credential: 'password',
    endsSessions: true,
    run: async (stage) => {
      const updateFile = await stage.changePassword();
      expect(await grove(stage.cluster.endpoints(), ...superuser.args, 'session', 'close', '--user', USER)).toMatchObject({ code: 0 });
      await pause(REFUSED_MS);
      updateFile();
    },
  },

  'a late token': {
    credential: 'token',
    endsSessions: false,
    run: async (stage) => {
      stage.isIssuerDown = true;
      await pause(TOKEN_LIFETIME_MS + REFUSED_MS);
      stage.isIssuerDown = false;
    },
  },

  'access that is revoked and restored': {
    credential: 'password',
    endsSessions: false,
    run: (stage) => withoutAccess(stage, () => Promise.resolve()),
  },

  'a session that is closed while access is revoked': {
    credential: 'password',
    endsSessions: true,
    run: (stage) => withoutAccess(stage, () => closeSessions(stage)),
  },

  'a restarted cluster': {
    credential: 'password',
    endsSessions: false,
    run: async (stage) => {
      await stage.cluster.killAll();
      await pause(SESSION_TIMEOUT_MS);
      stage.cluster.startAll();
      await stage.cluster.waitReady();
      await until('the operator is connected', HEALING_MS, () => stage.admin.sync());
    },
  },
};
