export interface HeapElement {
  /** The element's index in the heap that contains it. */
  position: number;
}

/** A binary min-heap that can remove any element in logarithmic time. */
export class Heap<T extends HeapElement> {
  private readonly elements: T[] = [];

  constructor(private readonly compare: (one: T, other: T) => number) {}

  get first(): T | undefined {
    return this.elements[0];
  }

  add(element: T): void {
    this.settle(element, this.elements.push(element) - 1);
  }

  /** Does nothing if the element is not in this heap. */
  remove(element: T): void {
    if (this.elements[element.position] !== element) return;
    const last = this.elements.pop();
    if (last !== undefined && last !== element) this.settle(last, element.position);
  }

  /** Puts `element` into the gap at `start`, and moves it up or down until the heap is in order. */
  private settle(element: T, start: number): void {
    const { elements, compare } = this;
    for (let gap = start; ;) {
      const [parent, left, right] = [elements[(gap - 1) >> 1], elements[2 * gap + 1], elements[2 * gap + 2]];
      const child = left !== undefined && right !== undefined && compare(right, left) < 0 ? right : left;
      const isUp = gap <= start && parent !== undefined && compare(element, parent) < 0;
      const moved = isUp ? parent : gap >= start && child !== undefined && compare(child, element) < 0 ? child : element;
      const vacated = moved.position;
      elements[gap] = moved;
      moved.position = gap;
      if (moved === element) return;
      gap = vacated;
    }
  }
}
