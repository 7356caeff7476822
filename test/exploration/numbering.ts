/** Assigns consecutive numbers to distinct keys, and stores a value for each number. */
export class Numbering<Key, Value = Key> {
  private readonly numbers = new Map<Key, number>();
  private readonly values: Value[] = [];

  /** Returns the number of `key`. If the key is new, `create` supplies its value. */
  numberOf(key: Key, create: (key: Key) => Value): number {
    let number = this.numbers.get(key);
    if (number === undefined) {
      number = this.values.push(create(key)) - 1;
      this.numbers.set(key, number);
    }
    return number;
  }

  at(number: number): Value {
    if (number >= this.values.length) throw new RangeError(`no value has the number ${number}`);
    return this.values[number] as Value;
  }
}
