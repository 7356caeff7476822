import { Right } from '@grove/wire';
import type { RulePaths } from './rule-paths';

/** What the rules say of a path, as bits beside those of `Right`. */
export const Mark = {
  /** Something below may be read, so the path's name is shown although it may not be read itself. */
  leads: 32,
  /** Something below may not be read. */
  hidesBelow: 64,
  /** A rule denies reading or deleting something below. */
  keepsBelow: 128,
} as const;

/** The caller may know that the znode exists. */
export const VISIBLE = Right.read | Mark.leads;

/** A rule, with its rights as bits. */
export interface PlacedRule {
  readonly place: number;
  readonly allow: number;
  readonly deny: number;
}

/** What the rules that concern one caller come to, worked out once for every place. */
export class Grants {
  /** Places that the last `exceptionsBelow` looked at. */
  visited = 0;
  private readonly bits: Uint8Array;

  constructor(
    private readonly paths: RulePaths,
    rules: readonly PlacedRule[],
  ) {
    const { places } = paths;
    const bits = new Uint8Array(places.length);
    const denied = new Uint8Array(places.length);
    for (const { place, allow, deny } of rules) {
      bits[place] = (bits[place] ?? 0) | allow;
      denied[place] = (denied[place] ?? 0) | deny;
    }
    places.forEach(({ parent }, place) => {
      const deny = (denied[place] ?? 0) | (denied[parent] ?? 0);
      denied[place] = deny;
      bits[place] = ((bits[place] ?? 0) | (bits[parent] ?? 0)) & ~deny;
    });
    for (let place = places.length - 1; place > 0; place -= 1) {
      const own = bits[place] ?? 0;
      const parent = places[place]?.parent ?? 0;
      const marks =
        (own & Right.read ? Mark.leads : Mark.hidesBelow) | ((denied[place] ?? 0) & (Right.read | Right.delete) ? Mark.keepsBelow : 0);
      bits[parent] = (bits[parent] ?? 0) | marks | (own & ~Right.all);
    }
    this.bits = bits;
  }

  /** Bits of `Right` and `Mark` for the path bytes[start, end). */
  at(bytes: Uint8Array, start: number, end: number): number {
    return this.atSpot(this.spotOf(bytes, start, end));
  }

  /** Where a path lies among the rules, alike for all callers: twice its place, and one more where it is the place itself. */
  spotOf(bytes: Uint8Array, start: number, end: number): number {
    return 2 * this.paths.find(bytes, start, end) + (this.paths.isExact ? 1 : 0);
  }

  atSpot(spot: number): number {
    const bits = this.bits[spot >> 1] ?? 0;
    return (spot & 1) === 1 ? bits : bits & Right.all;
  }

  /**
   * The children of a path that differ from it: the hidden ones of a path that may be read, the visible ones of another. `deep`: also
   * the topmost hidden paths further down.
   */
  exceptionsBelow(bytes: Uint8Array, start: number, end: number, deep: boolean): string[] {
    const top = this.paths.find(bytes, start, end);
    const isRead = ((this.bits[top] ?? 0) & Right.read) !== 0;
    const found: string[] = [];
    const open = this.paths.isExact ? [top] : [];
    this.visited = 0;
    for (const parent of open) {
      for (const child of this.paths.places[parent]?.children ?? []) {
        this.visited += 1;
        const bits = this.bits[child] ?? 0;
        if (isRead !== ((bits & VISIBLE) !== 0)) found.push(this.paths.places[child]?.path ?? '');
        else if (deep && (bits & Mark.hidesBelow) !== 0) open.push(child);
      }
    }
    return found;
  }
}
