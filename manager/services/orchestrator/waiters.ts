/** The services that wait for others. A look-up costs as much as it finds, since each event of a task makes one. */
export class Waiters {
  /** The names of the awaited services, by the id of the one that waits. */
  readonly #awaited = new Map<string, readonly string[]>();
  /** The other way round. */
  readonly #byName = new Map<string, Set<string>>();

  set(serviceId: string, names: readonly string[]): void {
    for (const name of this.#awaited.get(serviceId) ?? []) {
      const ids = this.#byName.get(name);
      if (ids?.delete(serviceId) && ids.size === 0) this.#byName.delete(name);
    }
    if (names.length > 0) this.#awaited.set(serviceId, names);
    else this.#awaited.delete(serviceId);
    for (const name of names) this.#byName.set(name, (this.#byName.get(name) ?? new Set<string>()).add(serviceId));
  }
  /** Returns the ids of those that wait for the service with this name, or for any service. */
  of(name?: string): Iterable<string> {
    return name === undefined ? this.#awaited.keys() : (this.#byName.get(name) ?? []);
  }
}
