import type { DiagnosisApi } from '@grove/engine';
import { decodeUtf8, type Stat } from '@grove/wire';
import type { Index } from './live-index';

/** The end of a member's name. */
export const MEMBER_TAG = 'member';

/**
 * The members of a double barrier. One multi forms a group by changing each member's znode, so the group is their `mzxid`. The multi fails
 * if a member has left or is in another group. A group therefore starts with all its members or not at all, and leaves nothing behind.
 */
export class MemberIndex implements Index {
  readonly directories: readonly string[];
  /** The creation zxids of the members that are in no group, by the size that they wait for and by path. */
  readonly waiting = new Map<number, Map<string, number>>();
  readonly groupSizes = new Map<number, number>();
  /** True while a call on this replica tries to form a group. */
  isForming = false;
  private readonly groups = new Map<string, number>();

  constructor(
    private readonly tree: DiagnosisApi,
    path: string,
  ) {
    this.directories = [path];
  }

  apply(directory: string, name: string, stat: Stat | null): void {
    if (!name.endsWith(`-${MEMBER_TAG}`)) return;
    const path = `${directory}/${name}`;
    this.resize(this.groups.get(path), -1);
    this.groups.delete(path);
    for (const [size, members] of this.waiting) if (members.delete(path) && members.size === 0) this.waiting.delete(size);
    if (stat === null) return;
    if (stat.version !== 0) return this.resize(this.groups.set(path, stat.mzxid).get(path), 1);
    const size = Number(decodeUtf8(this.tree.read({ type: 'getData', path, watch: false })?.data ?? new Uint8Array(0)));
    this.waiting.set(size, (this.waiting.get(size) ?? new Map<string, number>()).set(path, stat.czxid));
  }

  private resize(group: number | undefined, change: number): void {
    if (group === undefined) return;
    const size = (this.groupSizes.get(group) ?? 0) + change;
    if (size === 0) this.groupSizes.delete(group);
    else this.groupSizes.set(group, size);
  }
}
