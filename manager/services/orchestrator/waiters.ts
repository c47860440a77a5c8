/**
 * An index of which services wait for which other services. Each task event causes a lookup, so a lookup costs only as
 * much as it finds.
 */
export class ServiceWaitIndex {
  /** The names of the awaited services, by the id of the waiting service. */
  readonly #awaited = new Map<string, readonly string[]>();
  /** The ids of the waiting services, by the name of the awaited service. */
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
  /** Returns the ids of the services that wait for the named service, or without a name, for any service. */
  findWaiting(name?: string): Iterable<string> {
    return name === undefined ? this.#awaited.keys() : (this.#byName.get(name) ?? []);
  }
}
