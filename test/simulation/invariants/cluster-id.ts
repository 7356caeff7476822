import { Feature } from '@grove/tree';
import type { Report } from '../violation';

/** Checks that a replica has a cluster ID exactly if it is at feature level 4 or above, and that all replicas always report the same ID. */
export class ClusterId {
  private first: { readonly clusterId: string; readonly replica: number } | null = null;

  constructor(private readonly report: Report) {}

  onState(replica: number, featureLevel: number, clusterId: string | undefined): void {
    if (featureLevel >= Feature.clusterId !== (clusterId !== undefined)) {
      this.report('cluster ID', `replica ${replica} is at feature level ${featureLevel} with the cluster ID ${clusterId ?? '(none)'}`);
    }
    if (clusterId === undefined) return;
    this.first ??= { clusterId, replica };
    if (this.first.clusterId !== clusterId) {
      this.report('cluster ID', `replica ${replica} has the ID ${clusterId}, replica ${this.first.replica} had ${this.first.clusterId}`);
    }
  }
}
