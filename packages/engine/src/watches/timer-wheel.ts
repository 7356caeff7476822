/** The resolution of a `TimerWheel`. A timer can fire this much early. */
export const SLOT_MS = 10;

/** Holds one timer per item. Setting or firing a timer takes constant time, however many others exist. */
export class TimerWheel<Item extends { timerSlot: number }> {
  private readonly slots = new Map<number, Set<Item>>();
  /** All earlier slots are empty. */
  private current = Infinity;

  /** Sets the item's timer, unless it is already set to an earlier time. */
  set(item: Item, dueMs: number): void {
    const slot = Math.floor(dueMs / SLOT_MS);
    if (slot >= item.timerSlot) return;
    this.clear(item);
    this.current = this.slots.size === 0 ? slot : Math.min(this.current, slot);
    this.slots.set(slot, (this.slots.get(slot) ?? new Set()).add(item));
    item.timerSlot = slot;
  }

  clear(item: Item): void {
    const items = this.slots.get(item.timerSlot);
    if (items?.delete(item) === true && items.size === 0) this.slots.delete(item.timerSlot);
    item.timerSlot = Infinity;
  }

  /** Returns the items of the oldest slot that is due, if any. The caller clears their timers. */
  due(nowMs: number): Iterable<Item> | undefined {
    for (; this.slots.size > 0 && this.current * SLOT_MS <= nowMs; this.current += 1)
      if (this.slots.has(this.current)) return this.slots.get(this.current);
    return undefined;
  }
}
