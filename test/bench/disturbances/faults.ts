import { setTimeout as sleep } from 'node:timers/promises';
import type { Namespaces } from '../targets/namespaces';
import type { RunningTarget } from '../targets/target';

/** What a fault acts on. */
export interface Scene {
  readonly target: RunningTarget;
  /** Null outside the hub. */
  readonly namespaces: Namespaces | null;
  /** The two followers, and then the leader. */
  readonly servers: readonly number[];
  readonly signal: AbortSignal;
  /** Resolves once all holders are leaders and write again. */
  holdersRecover(): Promise<void>;
  /** Resolves once all servers are ready. */
  serversRecover(): Promise<void>;
}

export interface Fault {
  readonly description: string;
  /** The duration, or null if the fault lasts for as long as its steps take. */
  readonly seconds: number | null;
  readonly requires?: 'shim' | 'namespaces';
  /** Whether no system can hide the fault from a holder's writes. A measurement without a slow write then shows a broken injection. */
  readonly delaysWrites: boolean;
  /** Whether `--quick` includes the fault. */
  readonly isQuick: boolean;
  /** Resolves after the fault has ended and all servers are running. */
  inject(scene: Scene, seconds: number): Promise<void>;
}

type Victims = (servers: readonly number[]) => readonly number[];
type Switch = (scene: Scene, server: number, isOn: boolean) => void;

const follower: Victims = (servers) => servers.slice(0, 1);
const leader: Victims = (servers) => servers.slice(-1);
const all: Victims = (servers) => servers;

function timed(victims: Victims, set: Switch): Fault['inject'] {
  return async (scene, seconds) => {
    const setAll = (isOn: boolean): void => victims(scene.servers).forEach((server) => set(scene, server, isOn));
    setAll(true);
    await sleep(seconds * 1_000, null, { signal: scene.signal }).finally(() => setAll(false));
  };
}

/** Every sync blocks until the fault ends. */
function disk(description: string, victims: Victims, seconds: number, isQuick: boolean): Fault {
  const inject = timed(victims, ({ target }, server, isOn) => target.delaySyncs?.(server, isOn ? Infinity : 0));
  return { description, seconds, requires: 'shim', delaysWrites: victims === all, isQuick, inject };
}

/** The packets of peers and clients are dropped. TCP's retransmission backoff extends an outage of 2 s to about 3 s. */
function links(description: string, victims: Victims, isQuick: boolean): Fault {
  const inject = timed(victims, ({ namespaces }, server, isOn) => (isOn ? namespaces?.cutOff(server) : namespaces?.heal(server)));
  return { description, seconds: 2, requires: 'namespaces', delaysWrites: true, isQuick, inject };
}

function paused(description: string, victims: Victims, isQuick: boolean): Fault {
  const inject = timed(victims, ({ target }, server, isOn) => target.signal(server, isOn ? 'SIGSTOP' : 'SIGCONT'));
  return { description, seconds: 2, delaysWrites: true, isQuick, inject };
}

/** The leader restarts last, which causes the fewest elections. */
async function rollingRestart(scene: Scene): Promise<void> {
  for (const server of scene.servers) {
    await scene.target.shutDown(server);
    scene.target.restart(server);
    await scene.serversRecover();
    await scene.holdersRecover();
  }
}

/** The holders must recover without the killed server. */
async function killLeader(scene: Scene): Promise<void> {
  for (const server of leader(scene.servers)) {
    await scene.target.kill(server);
    await scene.holdersRecover();
    scene.target.restart(server);
  }
}

export const FAULTS: readonly Fault[] = [
  disk("a follower's disk stalls", follower, 1.75, true),
  disk("the leader's disk stalls", leader, 1.75, true),
  disk('all disks stall', all, 1.75, false),
  disk("a follower's disk hangs", follower, 8, false),
  disk("the leader's disk hangs", leader, 8, false),
  links("a follower's links are down", follower, true),
  links("the leader's links are down", leader, false),
  links('the whole network is down', all, true),
  paused('a follower is paused', follower, false),
  paused('the leader is paused', leader, true),
  { description: 'a rolling restart', seconds: null, delaysWrites: false, isQuick: false, inject: rollingRestart },
  { description: 'the leader is killed', seconds: null, delaysWrites: false, isQuick: true, inject: killLeader },
];

export function nameOf({ description, seconds }: Fault): string {
  return seconds === null ? description : `${description} for ${seconds} s`;
}

export interface FaultChoice {
  /** Comma-separated texts, one of which the fault's default name must contain. Takes precedence over `quick`. */
  readonly only: string;
  readonly quick: boolean;
  /** Replaces the duration of each fault that has one. */
  readonly seconds: number | undefined;
}

/** @throws RangeError if a text matches no fault. */
export function chooseFaults({ only, quick, seconds }: FaultChoice): Fault[] {
  const texts = only.split(',');
  const unknown = texts.find((text) => !FAULTS.some((fault) => nameOf(fault).includes(text)));
  if (unknown !== undefined) throw new RangeError(`no fault matches "${unknown}"; --help lists the faults`);
  const isChosen = (fault: Fault): boolean => (quick && only === '' ? fault.isQuick : texts.some((text) => nameOf(fault).includes(text)));
  return FAULTS.filter(isChosen).map((fault) => (fault.seconds === null || seconds === undefined ? fault : { ...fault, seconds }));
}
