/** Tests every client against the numbered rules of docs/reference/failover-rules.md. Rule 6 needs a fake clock, so unit tests cover it. */
import { linksBetween } from '../../chaos/network';
import { driverPrograms } from './driver-programs';
import { checkFailover, FAILOVER_MS_MAX } from './timeliness/failover';
import { slowLinkScenarios } from './timeliness/slow-links';
import { describeGroups, type Group } from './timeliness/stage';

jest.setTimeout(120_000);

/** Longer than the session timeout. */
const TRANSFER_MS = 11_000;
const STALL_MS = 3_000;

const programs = driverPrograms();

const fallingBehind: Group = {
  'P13, P14, rule 3: leaves a follower that falls behind': (scene) => {
    const { peers, leader, follower, admin, sharedPath, together, afterwards } = scene;
    return checkFailover(scene, () =>
      together(() => {
        afterwards(peers.slowLink([leader, follower], 1_000));
        // This takes 7 s to reach the follower.
        return admin.setData(sharedPath, Buffer.alloc(900_000));
      }),
    );
  },
};

const lostConnection: Group = {
  'P13, P14, rules 2, 9 and 10: leaves a connection that is lost silently': (scene) =>
    checkFailover(scene, () => {
      const [proxy] = scene.tenant.proxies;
      for (const direction of [proxy?.toClient, proxy?.toServer]) direction?.limit(0);
    }),
};

describe('client links', () => {
  describeGroups([slowLinkScenarios(TRANSFER_MS), lostConnection], { programs, replicas: 1, responseMsMax: 3 * TRANSFER_MS });
});

describe('replicas', () => {
  describeGroups(
    [
      {
        'P13, P14, rules 2, 9 and 10: leaves a frozen replica': (scene) => {
          const { cluster, follower, together, afterwards } = scene;
          return checkFailover(scene, () =>
            together(() => {
              cluster.pause(follower);
              afterwards(() => cluster.resume(follower));
            }),
          );
        },
      },
      {
        'P13, P14, rule 4: leaves a follower that cannot reach the leader': (scene) => {
          const { peers, leader, follower, together, afterwards } = scene;
          return checkFailover(scene, () => together(() => afterwards(peers.cut(linksBetween([leader], [follower])))));
        },
      },
      fallingBehind,
      {
        'P14: outlasts a stall of the whole cluster': (scene) => {
          const { cluster, together } = scene;
          const stall = (): void => {
            for (const id of cluster.ids) cluster.pause(id);
            setTimeout(() => cluster.ids.forEach((id) => cluster.resume(id)), STALL_MS);
          };
          return checkFailover(scene, () => together(stall), STALL_MS + FAILOVER_MS_MAX);
        },
      },
    ],
    { programs, replicas: 3 },
  );
});

describe('five replicas', () => {
  describeGroups(
    [
      {
        'P13, P14: skips a next endpoint that is frozen too': (scene) => {
          const { cluster, follower, next, together, afterwards } = scene;
          return checkFailover(scene, () =>
            together(() => {
              for (const id of [follower, next]) {
                cluster.pause(id);
                afterwards(() => cluster.resume(id));
              }
            }),
          );
        },
      },
    ],
    { programs, replicas: 5 },
  );
});
