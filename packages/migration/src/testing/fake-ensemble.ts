import { join } from 'node:path';
import { FakeLeader, type FakeLeaderOptions, type FakeRequest } from './fake-leader';
import { FakeServer } from './fake-server';
import type { Compression } from './snapshot-writer';

export interface FakeEnsembleOptions extends FakeLeaderOptions {
  /** The number of servers. One server is standalone. Default: 3. */
  readonly size?: number;
  /** If set, every method saves the servers' files in `dataDirs`, below this directory. */
  readonly directory?: string;
}

/** The files of a new ensemble in its first epoch. Each method applies to the given servers, by default to all. */
export class FakeEnsemble {
  /** Holds the expected state. To abandon an uncommitted tail, replace it with an earlier fork. */
  leader: FakeLeader;
  readonly servers: readonly FakeServer[];
  readonly dataDirs: readonly string[];
  private epoch = 0;

  constructor({ size = 3, directory, ...options }: FakeEnsembleOptions = {}) {
    const ids = Array.from({ length: size }, (_, index) => index + 1);
    this.leader = new FakeLeader({ config: size === 1 ? '' : FakeEnsemble.configOf(ids), ...options });
    this.servers = ids.map((id) => new FakeServer(`zk${id}`));
    this.dataDirs = directory === undefined ? [] : this.servers.map(({ label }) => join(directory, label));
    this.snapshot();
    if (size === 1) return;
    this.servers.forEach((server, index) => server.files.set('myid', Buffer.from(`${index + 1}\n`)));
    this.elect();
  }

  /** Returns the data of /zookeeper/config for these members. */
  static configOf(voters: readonly number[], observers: readonly number[] = []): string {
    const line = (id: number): string => `server.${id}=zk${id}.invalid:2888:3888:${voters.includes(id) ? 'participant' : 'observer'}\n`;
    return `${[...voters, ...observers].map(line).join('')}version=0`;
  }

  /** Logs one transaction for each request. */
  write(requests: readonly FakeRequest[], servers: readonly FakeServer[] = this.servers): void {
    for (const request of requests) {
      const transaction = this.leader.propose(request);
      for (const server of servers) server.append(transaction);
    }
    this.save();
  }

  /** Takes a snapshot and begins a new log. */
  snapshot(compression: Compression = '', servers: readonly FakeServer[] = this.servers): void {
    for (const server of servers) {
      server.snapshot(this.leader, compression);
      server.rollLog();
    }
    this.save();
  }

  /** Begins a new epoch. */
  elect(servers: readonly FakeServer[] = this.servers): void {
    this.epoch += 1;
    this.leader.beginEpoch(this.epoch);
    for (const server of servers) server.setEpoch(this.epoch);
    this.save();
  }

  /** Saves changes that were made directly to a server. */
  save(): void {
    this.dataDirs.forEach((dataDir, index) => this.servers[index]?.saveTo(dataDir));
  }
}
