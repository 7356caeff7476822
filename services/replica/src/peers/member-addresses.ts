import type { EngineApi, EngineOptions, MembershipCall } from '@grove/engine';
import type { Logger } from '../telemetry';
import type { Configuration } from '../configuration/configuration';

type Member = EngineOptions['initialMembers'][number];

/** Time for a replica to catch up, before its settings are compared with a membership that may be outdated. */
const SETTLE_POLLS = 3;
/** Moves wait for each other, so only this many refusals in a row are logged. */
const REFUSALS_BEFORE_WARNING = 10;

/** A membership call of the replica itself. It needs no superuser, because the replica's settings or its StatefulSet request it. */
export const OWN_CALL: MembershipCall = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, isOwn: true };

/**
 * Compares `--members` with the stored membership, which takes precedence. Warns once if they differ, and stores this replica's new address
 * if `--previous-members` has its stored one.
 */
export class MemberAddresses {
  private polls = 0;
  private isCompared = false;
  private isMoving = false;
  private refusals = 0;

  constructor(
    private readonly engine: Pick<EngineApi, 'status' | 'changeMembers'>,
    private readonly configuration: Pick<Configuration, 'engine' | 'peer' | 'peerPort'>,
    private readonly logger: Pick<Logger, 'log'>,
  ) {}

  /** Logs an error if the stored membership knows this data directory's incarnation under another replica ID. */
  checkOwner(incarnation: string): void {
    const { replica, config } = this.engine.status();
    const owner = config.members.find((member) => member.incarnation === incarnation)?.id;
    if (incarnation === '' || owner === undefined || owner === replica) return;
    this.logger.log('error', `the data directory belongs to replica ${owner}, but --replica is ${replica}`, {
      remedy: `restart with --replica ${owner}, or set --data-dir to the directory of replica ${replica} (an empty one for a new replica: never a copy, because it receives the data from the leader). Do this first: later warnings about this replica's address follow from it, and \`grove member move\` does not help`,
    });
  }

  /** Must be called every second. */
  poll(): void {
    const { moves = [] } = this.configuration.peer;
    if (this.isCompared && moves.length === 0 && this.polls >= SETTLE_POLLS) return;
    const { replica, ready, leader, config } = this.engine.status();
    const listed = this.configuration.engine.initialMembers.find(({ id }) => id === replica);
    if (listed === undefined) return;
    this.polls += 1;
    if (this.polls === SETTLE_POLLS && (!ready || config.members.length === 1)) this.checkOwnPort(listed);
    const isMoving = ({ id, peerAddress }: Member): boolean => moves.some((move) => move.id === id && move.from === peerAddress);
    if (!this.isCompared && config.members.length > 0 && (ready || (leader === 0 && this.polls >= SETTLE_POLLS)))
      this.compare(config.members, isMoving);
    const stored = config.members.find(({ id }) => id === replica);
    if (ready && !this.isMoving && stored !== undefined && isMoving(stored) && textOf(stored) !== textOf(listed)) this.move(listed);
  }

  private checkOwnPort({ peerAddress }: Member): void {
    const { peerPort } = this.configuration;
    if (peerPort === 0 || peerAddress.endsWith(`:${peerPort}`)) return;
    this.logger.log('warn', "this replica's port in --members is not its --peer-port, so the other replicas may be unable to connect", {
      address: peerAddress,
      peerPort,
      remedy: 'unless the port is forwarded, correct --members on all replicas, or --peer-port or --replica on this one',
    });
  }

  private compare(stored: readonly Member[], isMoving: (member: Member) => boolean): void {
    this.isCompared = true;
    const listed = this.configuration.engine.initialMembers;
    const isReaddressed = stored.some(
      (member) => !isMoving(member) && listed.some((each) => each.id === member.id && textOf(each) !== textOf(member)),
    );
    if (!isReaddressed && idsOf(listed) === idsOf(stored)) return;
    const storedText = stored.map(textOf).join(',');
    const cause =
      isReaddressed && this.configuration.peer.moves !== undefined
        ? '--previous-members does not match the stored addresses'
        : 'the cluster already exists and has stored different members';
    this.logger.log('warn', `--members is ignored, because ${cause}`, {
      members: listed.map(textOf).join(','),
      stored: storedText,
      remedy: isReaddressed
        ? `if --members has the right addresses, restart all replicas with the same --members and with --previous-members ${storedText}. Otherwise, set --members to the stored list`
        : 'add or remove members with `grove member add` or `grove member remove`, or set --members to the stored list',
    });
  }

  private move({ id: replica, peerAddress, clientAddress }: Member): void {
    this.isMoving = true;
    const change = { version: null, joining: [{ replica, peerAddress, clientAddress }], leaving: [], members: null };
    this.engine.changeMembers(OWN_CALL, change, (result) => {
      this.isMoving = false;
      if (result.ok) this.logger.log('info', "stored this replica's new address in the membership", { peerAddress, clientAddress });
      else if (++this.refusals === REFUSALS_BEFORE_WARNING) {
        this.logger.log('warn', "cannot store this replica's new address yet; retrying", {
          reason: result.message,
          remedy:
            'keep --previous-members. The other voters must form a quorum without this one, so start them, or remove a lost one and add a replica that has --previous-members too. If members have swapped addresses, first give one an unused port in --members, and leave --previous-members unchanged',
        });
      }
    });
  }
}

/** Formats a member as in `--members`. */
function textOf({ id, peerAddress, clientAddress }: Member): string {
  return `${id}=${peerAddress}/${clientAddress}`;
}

function idsOf(members: readonly Member[]): string {
  return members
    .map(({ id }) => id)
    .sort()
    .join();
}
