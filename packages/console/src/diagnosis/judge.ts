import type { ClusterMember } from '@grove/wire';
import { isAnswering, type AskedReplica } from './asked-replica';
import type { ClusterFinding, WholeCluster } from './whole-cluster';

/** Clock skew that triggers a warning. Znode timestamps and certificate expiry depend on wall clocks; sessions and elections do not. */
const CLOCKS_APART_MS = 2_000;

const order = ['problem', 'warning', 'note'];

/** Returns the cluster's health findings, most severe first. They combine each replica's own findings with checks across replicas. */
export function judgeCluster(cluster: WholeCluster): readonly ClusterFinding[] {
  const found = [
    ...leadership(cluster),
    ...absence(cluster),
    ...spares(cluster),
    ...ownFindings(cluster),
    ...lag(cluster),
    ...clocks(cluster),
    ...versions(cluster),
    ...notExamined(cluster),
  ];
  return found.sort((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
}

function majority({ members }: WholeCluster): { voters: readonly ClusterMember[]; needed: number } {
  const voters = members.filter(({ voter }) => voter);
  return { voters, needed: Math.floor(voters.length / 2) + 1 };
}

function* leadership(cluster: WholeCluster): Iterable<ClusterFinding> {
  const { asked, members, leader } = cluster;
  const answering = asked.filter(isAnswering);
  if (answering.length === 0) {
    yield {
      severity: 'problem',
      name: 'nobody-answers',
      problem: `no replica answers at ${asked.map(({ endpoint }) => endpoint).join(', ')}`,
      remedy:
        'see whether the cluster is there: --endpoints or GROVE_ENDPOINTS say where to look, --tls how. `grove start` starts one for trying out',
      replicas: [],
    };
    return;
  }
  if (leader === 0) {
    const { voters, needed } = majority(cluster);
    const there = voters.filter(({ replica }) => answering.some((each) => each.replica === replica)).length;
    const count = voters.length === 0 ? '' : `: ${there} of ${voters.length} voters answer, and it takes ${needed}`;
    yield {
      severity: 'problem',
      name: 'no-leader',
      problem: `there is no leader, so no write is taken and no session renewed${count}`,
      remedy:
        there < needed
          ? 'bring the others back. If they are lost for ever, `grove-replica recover --help` says how to go on with what there is'
          : `the replicas cannot reach one another: look at the network and the firewall between ${members.map(({ peerAddress }) => peerAddress).join(', ')}`,
      replicas: [],
    };
    return;
  }
  for (const { replica, status } of answering) {
    if (status.leader !== 0) continue;
    const isMember = members.length === 0 || members.some((member) => member.replica === replica);
    yield isMember
      ? {
          severity: 'problem',
          name: 'cut-off',
          problem: `it has no leader, though others follow replica ${leader}: it serves reads at most`,
          remedy: `see in its log why it does not reach ${peerOf(members, leader)}: the network, a firewall, or a certificate between the replicas. If another machine has taken its place, stop it`,
          replicas: [replica],
        }
      : {
          severity: 'warning',
          name: 'no-member',
          problem: 'it runs and is no member of the cluster',
          remedy: `stop it, or take it in: \`grove member add ${replica}=HOST:PEERPORT\``,
          replicas: [replica],
        };
  }
}

function peerOf(members: readonly ClusterMember[], replica: number): string {
  return members.find((member) => member.replica === replica)?.peerAddress ?? `replica ${replica}`;
}

/** Reports unresponsive members and dead endpoints. */
function* absence({ asked, members, leader, heard }: WholeCluster): Iterable<ClusterFinding> {
  for (const each of asked) {
    const { replica, endpoint, silence } = each;
    if (each.status !== null || silence === null) continue;
    const replicas = replica === null ? [] : [replica];
    const where = replica === null ? endpoint : `its clients' port (${endpoint})`;
    const isAwaited = members.some((member) => member.replica === replica && !member.voter && member.incarnation === '');
    if (isAwaited) {
      yield {
        severity: 'warning',
        name: 'member-awaited',
        problem: 'it was made a member and has never come',
        remedy: `start it with an empty --data-dir, or take it out: \`grove member remove ${replica}\``,
        replicas,
      };
    } else if (replica !== null && heard.includes(replica)) {
      yield {
        severity: 'warning',
        name: 'not-reached',
        problem: `${where} cannot be reached from here, though the leader hears it: ${silence.reason}`,
        remedy: 'look at the way to that port (firewall, name, TLS), or name its address as seen from here in --endpoints',
        replicas,
      };
    } else if (replica === null && leader !== 0 && members.length > 0) {
      yield {
        severity: 'warning',
        name: 'endpoint-dead',
        problem: `nobody answers at the endpoint ${endpoint}: ${silence.reason}`,
        remedy: 'every member was found elsewhere: take it out of --endpoints (GROVE_ENDPOINTS), and out of the settings of clients',
        replicas,
      };
    } else if (silence.kind === 'hangs') {
      yield {
        severity: 'problem',
        name: 'replica-hangs',
        problem: `${where} gives ${silence.reason}`,
        remedy:
          'see whether its process is stopped or its machine hangs (`ps`, `dmesg`), and restart it: the others have what it had acknowledged',
        replicas,
      };
    } else {
      const forGood =
        replica === null || leader === 0 ? '' : `. If its machine is lost: \`grove member move ${replica}=HOST:PEERPORT\` to another one`;
      yield {
        severity: 'problem',
        name: 'replica-down',
        problem: `${where} cannot be reached: ${silence.reason}`,
        remedy: `start it again; the last lines of its log say why it ended${forGood}`,
        replicas,
      };
    }
  }
}

/** Warns if the cluster cannot tolerate another failure. */
function* spares(cluster: WholeCluster): Iterable<ClusterFinding> {
  const { asked, leader, heard } = cluster;
  const { voters, needed } = majority(cluster);
  if (leader === 0 || voters.length === 0) return;
  const follows = (replica: number): boolean =>
    heard.includes(replica) || asked.some((each) => each.replica === replica && isAnswering(each) && each.status.leader !== 0);
  const working = voters.filter(({ replica }) => follows(replica)).length;
  if (voters.length === 1) {
    yield {
      severity: 'note',
      name: 'single-replica',
      problem: 'the cluster has one voter: when it fails nothing works, and its disk has the only copy',
      remedy:
        cluster.members.length > 1
          ? 'the other members are to vote too: start them, a new one with an empty --data-dir'
          : 'fine for trying out. Otherwise add two, by numbers of their own: `grove member add N=HOST:PEERPORT M=HOST:PEERPORT`',
      replicas: [],
    };
  } else if (working <= needed) {
    yield {
      severity: 'warning',
      name: 'no-spare',
      problem: `${working} of ${voters.length} voters work, and it takes ${needed}: with one less no write is taken`,
      remedy:
        working < voters.length
          ? 'bring the others back first, and restart none of these until then'
          : 'add one: `grove member add N=HOST:PEERPORT`. Three bear the loss of one, five that of two',
      replicas: [],
    };
  }
}

/** Collects the replicas' own findings and merges identical ones. */
function ownFindings({ asked }: WholeCluster): ClusterFinding[] {
  const merged = new Map<string, ClusterFinding>();
  for (const { replica, examination } of asked) {
    for (const { ofCluster, ...finding } of examination?.findings ?? []) {
      const id = `${finding.severity} ${finding.name} ${finding.problem}`;
      merged.set(id, { ...finding, replicas: [...(merged.get(id)?.replicas ?? []), ...(replica === null || ofCluster ? [] : [replica])] });
    }
  }
  return [...merged.values()];
}

function lag({ behind }: WholeCluster): ClusterFinding[] {
  return behind.map(({ replica, entries }) => ({
    severity: 'warning',
    name: 'replica-behind',
    problem: `it is ${entries} entries behind what was committed seconds ago: its clients read old values, and it is no spare`,
    remedy: 'see whether it catches up (`grove status`, APPLIED). If it does not, its disk, its processor or the network to it is too slow',
    replicas: [replica],
  }));
}

/** Reports only clock skew that request latency cannot explain. */
function* clocks({ asked }: WholeCluster): Iterable<ClusterFinding> {
  const known = asked.flatMap(({ replica, clockAheadMs }) =>
    replica === null || clockAheadMs === null ? [] : [{ replica, ...clockAheadMs }],
  );
  const [first] = [...known].sort((one, other) => other.least - one.least);
  const [last] = [...known].sort((one, other) => one.most - other.most);
  if (first === undefined || last === undefined || first.least - last.most < CLOCKS_APART_MS) return;
  yield {
    severity: 'warning',
    name: 'clocks-apart',
    problem: `the clock of replica ${first.replica} is ${Math.round((first.least - last.most) / 1_000)} s ahead of that of replica ${last.replica}: cluster time follows the majority, but each replica checks tokens and certificates by its own clock`,
    remedy: 'let both follow a time server: `timedatectl` or `chronyc tracking` on each says whether they do',
    replicas: [first.replica, last.replica].sort((one, other) => one - other),
  };
}

function* versions({ asked }: WholeCluster): Iterable<ClusterFinding> {
  const answering = asked.filter(isAnswering);
  const known = [...new Set(answering.map(({ status }) => status.version))];
  if (known.length > 1) {
    const each = known.map((version) => `${version} at ${numbersOf(answering.filter(({ status }) => status.version === version))}`);
    yield {
      severity: 'note',
      name: 'versions-mixed',
      problem: `the replicas run several versions: ${each.join(', ')}`,
      remedy: 'fine during an upgrade: finish it, one replica after another',
      replicas: [],
    };
    return;
  }
  const level = Math.max(...answering.map(({ status }) => status.featureLevel));
  const supported = Math.min(...answering.map(({ examination, status }) => examination?.featureLevelSupported ?? status.featureLevel));
  if (answering.length === 0 || supported <= level) return;
  yield {
    severity: 'note',
    name: 'level-not-raised',
    problem: `the cluster works at feature level ${level}, and all its replicas support ${supported}`,
    remedy: 'when you are sure not to go back to the version before: `grove member raise`',
    replicas: [],
  };
}

function* notExamined({ asked }: WholeCluster): Iterable<ClusterFinding> {
  const notLookedAt = 'its disk, memory, clock and certificates were not looked at';
  for (const { replica, silence } of asked) {
    if (replica === null) continue;
    if (silence?.kind === 'refuses') {
      yield {
        severity: 'warning',
        name: 'superuser-differs',
        problem: `it does not take this caller for the superuser, though others do: ${notLookedAt}`,
        remedy: 'give it the --superuser-digest or --superuser-x509 of the others',
        replicas: [replica],
      };
    } else if (silence?.kind === 'old') {
      yield {
        severity: 'note',
        name: 'not-examined',
        problem: `its version does not examine itself: ${notLookedAt}`,
        remedy: 'upgrade it; until then its metrics tell',
        replicas: [replica],
      };
    }
  }
}

function numbersOf(replicas: readonly AskedReplica[]): string {
  return `replica ${replicas.map(({ replica }) => String(replica)).join(', ')}`;
}
