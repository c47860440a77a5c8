import type { Cancel } from '../lib/clock.js';

/** An observable value. Listeners get the current value at once, and each change. They must not throw. */
export class ObservableValue<T> {
  #value: T;
  readonly #listeners = new Set<(value: T) => void>();

  constructor(value: T) {
    this.#value = value;
  }
  get value(): T {
    return this.#value;
  }
  subscribe(listener: (value: T) => void): Cancel {
    this.#listeners.add(listener);
    listener(this.#value);
    return () => this.#listeners.delete(listener);
  }
  /** Returns false if the value has not changed. */
  set(value: T): boolean {
    if (value === this.#value) return false;
    this.#value = value;
    for (const listener of this.#listeners) listener(value);
    return true;
  }
}
