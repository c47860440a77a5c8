/**
 * Collects the faults of this host for the node's description, from which `swarm status` and the alerts learn them.
 * Each change is a write to the store, so a fault counts only when a later check has confirmed it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { DistributionPackaging } from '../host/distributions.js';
import { adviseOptionalPart, OPTIONAL_PARTS, type OptionalPartName } from '../host/network/optional-parts.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import type { Fault, FaultCode } from '../model/node/faults.js';

/** An error may differ with each attempt, for example by an id. */
const REWORD_AFTER: Millis = 300_000;

export interface FaultsOptions {
  clock: Clock;
  /** Called when `lasting` has changed. */
  onChange: () => void;
  /** Must repeat the checks. Undefined: they repeat every few seconds anyway. */
  recheck?: () => void;
}

interface Sighting {
  fault: Fault;
  /** When the fault was first found, confirmed or reworded. */
  at: Millis;
  isLasting: boolean;
}

export class Faults {
  readonly #options: FaultsOptions;
  readonly #byCheck = new Map<string, Sighting[]>();
  #cancelRecheck: Cancel | undefined;
  #isStopped = false;

  constructor(options: FaultsOptions) {
    this.#options = options;
  }

  get lasting(): Fault[] {
    return [...this.#byCheck.values()].flat().flatMap(({ fault, isLasting }) => (isLasting ? fault : []));
  }

  /** Replaces what a check has found. A fault stays the same one while its `text` does. */
  note(check: string, found: readonly Fault[]): void {
    if (this.#isStopped) return;
    const before = this.lasting;
    const earlier = this.#byCheck.get(check) ?? [];
    const sightings = found.map((fault) => this.#sightingOf(fault, earlier));
    this.#byCheck.set(check, sightings);
    if (sightings.some(({ isLasting }) => !isLasting)) this.#recheckLater();
    if (!isDeepStrictEqual(before, this.lasting)) this.#options.onChange();
  }
  /** The same for a check that has one kind of fault. `detail`: its error; "" if there is none. */
  noteError(kind: FaultKind, detail: string): void {
    this.note(kind.text, detail === '' ? [] : [{ ...kind, detail }]);
  }
  stop(): void {
    this.#isStopped = true;
    this.#cancelRecheck?.();
  }

  #sightingOf(fault: Fault, earlier: readonly Sighting[]): Sighting {
    const now = this.#options.clock.monotonic();
    const last = earlier.find((each) => each.fault.text === fault.text);
    if (!last) return { fault, at: now, isLasting: false };
    const wait = last.isLasting ? REWORD_AFTER : limits.node_fault_confirm_ms;
    return now - last.at < wait ? last : { fault, at: now, isLasting: true };
  }
  #recheckLater(): void {
    const { clock, recheck } = this.#options;
    if (!recheck) return;
    this.#cancelRecheck ??= clock.after(limits.node_fault_confirm_ms, () => {
      this.#cancelRecheck = undefined;
      if ([...this.#byCheck.values()].flat().some(({ isLasting }) => !isLasting)) recheck();
    });
  }
}

export type FaultKind = Omit<Fault, 'detail'>;

/** Describes work that the node repeats until it succeeds. */
export const retried = (code: FaultCode, text: string): FaultKind => ({
  code,
  text,
  advice: 'Remove the cause on that host. The node keeps trying',
});

/** Describes the lack of a part that networks work without. It causes no alert. */
export const degraded = (part: OptionalPartName, packaging: DistributionPackaging | undefined): FaultKind => ({
  code: 'degraded',
  text: OPTIONAL_PARTS[part].loss,
  advice: adviseOptionalPart(part, packaging),
});
