import type { Stat } from '@grove/wire';
import type { Index } from './live-index';

/** The end of a member's name. */
export const MEMBER_TAG = 'member';

/**
 * The members of a double barrier. One multi forms a group by changing each member's znode, so the group is their `mzxid`. The multi fails
 * if a member has left or is in another group. A group therefore starts with all its members or not at all, and leaves nothing behind.
 */
export class MemberIndex implements Index {
  readonly directories: readonly string[];
  /** The creation zxids of the members that are in no group, by path. */
  readonly waiting = new Map<string, number>();
  readonly groupSizes = new Map<number, number>();
  /** True while a call on this replica tries to form a group. */
  isForming = false;
  private readonly groups = new Map<string, number>();

  constructor(path: string) {
    this.directories = [path];
  }

  apply(directory: string, name: string, stat: Stat | null): void {
    if (!name.endsWith(`-${MEMBER_TAG}`)) return;
    const path = `${directory}/${name}`;
    this.resize(this.groups.get(path), -1);
    this.groups.delete(path);
    this.waiting.delete(path);
    if (stat === null) return;
    if (stat.version === 0) this.waiting.set(path, stat.czxid);
    else this.resize(this.groups.set(path, stat.mzxid).get(path), 1);
  }

  private resize(group: number | undefined, change: number): void {
    if (group === undefined) return;
    const size = (this.groupSizes.get(group) ?? 0) + change;
    if (size === 0) this.groupSizes.delete(group);
    else this.groupSizes.set(group, size);
  }
}
