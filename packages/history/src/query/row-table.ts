import type { QueryBudget } from './query-budget';

const CHUNK_BITS = 12;
const ROW_MASK = (1 << CHUNK_BITS) - 1;
const NO_WORDS = new Int32Array(0);
const NO_NUMBERS = new Float64Array(0);

/** Fixed-size rows of int32 words and float64 numbers, outside the JavaScript heap. Row 0 is never allocated, so it can mean "none". */
export class RowTable {
  /** One more than the highest row ever allocated. */
  limit = 1;
  private readonly wordChunks: Int32Array[] = [];
  private readonly numberChunks: Float64Array[] = [];
  /** The head of the list of released rows, which is linked through word 0. */
  private freeRow = 0;

  constructor(
    private readonly budget: QueryBudget,
    private readonly wordCount: number,
    private readonly numberCount: number,
  ) {}

  /** Returns a zeroed row. */
  allocate(): number {
    const reused = this.freeRow;
    if (reused !== 0) {
      this.freeRow = this.word(reused, 0);
      this.setWord(reused, 0, 0);
      return reused;
    }
    this.budget.charge(this.wordCount * Int32Array.BYTES_PER_ELEMENT + this.numberCount * Float64Array.BYTES_PER_ELEMENT);
    if (this.limit >>> CHUNK_BITS === this.wordChunks.length) {
      this.wordChunks.push(new Int32Array(this.wordCount << CHUNK_BITS));
      this.numberChunks.push(new Float64Array(this.numberCount << CHUNK_BITS));
    }
    return this.limit++;
  }

  /** Zeroes a row, except for word 0, and makes it available again. */
  release(row: number): void {
    for (let field = 1; field < this.wordCount; field += 1) this.setWord(row, field, 0);
    for (let field = 0; field < this.numberCount; field += 1) this.setNumber(row, field, 0);
    this.setWord(row, 0, this.freeRow);
    this.freeRow = row;
  }

  copyOf(row: number): number {
    const copy = this.allocate();
    for (let field = 0; field < this.wordCount; field += 1) this.setWord(copy, field, this.word(row, field));
    for (let field = 0; field < this.numberCount; field += 1) this.setNumber(copy, field, this.number(row, field));
    return copy;
  }

  word(row: number, field: number): number {
    return (this.wordChunks[row >>> CHUNK_BITS] ?? NO_WORDS)[(row & ROW_MASK) * this.wordCount + field] ?? 0;
  }

  setWord(row: number, field: number, value: number): void {
    (this.wordChunks[row >>> CHUNK_BITS] ?? NO_WORDS)[(row & ROW_MASK) * this.wordCount + field] = value;
  }

  /** Adds to a word, with int32 wraparound. */
  addToWord(row: number, field: number, value: number): void {
    this.setWord(row, field, this.word(row, field) + value);
  }

  number(row: number, field: number): number {
    return (this.numberChunks[row >>> CHUNK_BITS] ?? NO_NUMBERS)[(row & ROW_MASK) * this.numberCount + field] ?? 0;
  }

  setNumber(row: number, field: number, value: number): void {
    (this.numberChunks[row >>> CHUNK_BITS] ?? NO_NUMBERS)[(row & ROW_MASK) * this.numberCount + field] = value;
  }
}
