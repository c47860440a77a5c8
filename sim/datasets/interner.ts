/** Keeps one object for each value, so that states compare by number and share their parts. */
export class Interner<T extends object> {
  readonly #byKey = new Map<string, T>();
  readonly #numbers = new Map<T, number>();
  readonly #formatKey: (value: T) => string;

  constructor(formatKey: (value: T) => string = JSON.stringify) {
    this.#formatKey = formatKey;
  }

  get size(): number {
    return this.#numbers.size;
  }
  intern(value: T): T {
    if (this.#numbers.has(value)) return value;
    const kept = this.#byKey.getOrInsert(this.#formatKey(value), value);
    if (kept === value) this.#numbers.set(value, this.#numbers.size);
    return kept;
  }
  getNumber(value: T): number {
    return this.#numbers.get(value) ?? this.getNumber(this.intern(value));
  }
}
