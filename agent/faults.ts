/**
 * Tracks this host's faults: problems that only the node can detect. They go into the node's description, from which
 * `swarm status` and the alerts read them. Each change is a write to the cluster's store, so faults are debounced: a
 * fault counts only when a later check has confirmed it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { DistributionPackaging } from '../host/distributions.js';
import { adviseOptionalPart, OPTIONAL_PARTS, type OptionalPartName } from '../host/network/optional-parts.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import type { Fault, FaultCode } from '../model/node/faults.js';

/**
 * How often a confirmed fault's details may change. An error message may differ with each attempt, for example by an
 * id.
 */
const REWORD_AFTER: Millis = 300_000;

export interface FaultsOptions {
  clock: Clock;
  /** Called when `confirmed` has changed. */
  onChange: () => void;
  /** Must run the checks again. May be undefined if they run every few seconds anyway. */
  recheck?: () => void;
}

interface Sighting {
  fault: Fault;
  /** When the fault was first found, confirmed, or last updated. */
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

  /** Replaces the faults that a check has found. A fault is identified by its `text`. */
  note(check: string, found: readonly Fault[]): void {
    if (this.#isStopped) return;
    const before = this.lasting;
    const earlier = this.#byCheck.get(check) ?? [];
    const sightings = found.map((fault) => this.#sightingOf(fault, earlier));
    this.#byCheck.set(check, sightings);
    if (sightings.some(({ isLasting }) => !isLasting)) this.#recheckLater();
    if (!isDeepStrictEqual(before, this.lasting)) this.#options.onChange();
  }
  /** Like `report`, for a check with only one kind of fault. `detail` is the check's error, or "" if it has passed. */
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

/** Returns the kind of fault for failing work that the node retries until it succeeds. */
export const retried = (code: FaultCode, text: string): FaultKind => ({
  code,
  text,
  advice: 'Remove the cause on that host. The node keeps trying',
});

/**
 * Returns the kind of fault for a missing optional component, without which networks still work. It causes no alert.
 */
export const degraded = (part: OptionalPartName, packaging: DistributionPackaging | undefined): FaultKind => ({
  code: 'degraded',
  text: OPTIONAL_PARTS[part].loss,
  advice: adviseOptionalPart(part, packaging),
});
