/**
 * A map whose keys are claimed by owners. Several owners can claim a key, which disappears when the last owner releases
 * it. Owners may briefly disagree on a value, while they are updated one after the other. The first owner in sorted
 * order then decides, so the result depends only on the claims, not on their history.
 */
export class ClaimMap<Owner extends string> {
  readonly #valuesByOwner = new Map<Owner, ReadonlyMap<string, string>>();
  readonly #claimsByKey = new Map<string, Map<Owner, string>>();

  /** Replaces all claims of an owner. Adds to `touched` the keys whose value may have changed. */
  claim(owner: Owner, values: ReadonlyMap<string, string>, touched: Set<string>): void {
    const previous = this.#valuesByOwner.get(owner);
    for (const key of previous?.keys() ?? []) {
      if (values.has(key)) continue;
      this.#release(owner, key);
      touched.add(key);
    }
    for (const [key, value] of values) {
      if (previous?.get(key) === value) continue;
      const claims = this.#claimsByKey.get(key) ?? new Map<Owner, string>();
      this.#claimsByKey.set(key, claims.set(owner, value));
      touched.add(key);
    }
    if (values.size === 0) this.#valuesByOwner.delete(owner);
    else this.#valuesByOwner.set(owner, values);
  }
  get(key: string): string | undefined {
    const claims = this.#claimsByKey.get(key);
    if (!claims) return undefined;
    const [first] = claims.size === 1 ? claims : [...claims].sort(([a], [b]) => (a < b ? -1 : 1));
    return first?.[1];
  }
  keys(): IterableIterator<string> {
    return this.#claimsByKey.keys();
  }
  toMap(): Map<string, string> {
    return new Map([...this.keys()].map((key) => [key, this.get(key) ?? '']));
  }

  #release(owner: Owner, key: string): void {
    const claims = this.#claimsByKey.get(key);
    claims?.delete(owner);
    if (claims?.size === 0) this.#claimsByKey.delete(key);
  }
}
