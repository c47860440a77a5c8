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
import type { KnownNodeFault, FaultCode } from '../model/node/faults.js';

/**
 * How often a confirmed fault's details may change. An error message may differ with each attempt, for example by an
 * id.
 */
const DETAIL_UPDATE_INTERVAL: Millis = 300_000;

export interface FaultTrackerOptions {
  clock: Clock;
  /** Called when `confirmed` has changed. */
  onChange: () => void;
  /**
   * Must run the checks again, so that they can confirm a new fault. May be undefined if they run every few seconds
   * anyway.
   */
  recheck?: () => void;
}

interface TrackedFault {
  fault: KnownNodeFault;
  /** When the fault was first found, confirmed, or last updated. */
  at: Millis;
  isConfirmed: boolean;
}

export class FaultTracker {
  readonly #options: FaultTrackerOptions;
  readonly #byCheck = new Map<string, TrackedFault[]>();
  #cancelRecheck: Cancel | undefined;
  #isStopped = false;

  constructor(options: FaultTrackerOptions) {
    this.#options = options;
  }

  get confirmed(): KnownNodeFault[] {
    return [...this.#byCheck.values()].flat().flatMap(({ fault, isConfirmed }) => (isConfirmed ? fault : []));
  }

  /** Replaces the faults that a check has found. A fault is identified by its `text`. */
  report(check: string, found: readonly KnownNodeFault[]): void {
    if (this.#isStopped) return;
    const before = this.confirmed;
    const previous = this.#byCheck.get(check) ?? [];
    const tracked = found.map((fault) => this.#track(fault, previous));
    this.#byCheck.set(check, tracked);
    if (tracked.some(({ isConfirmed }) => !isConfirmed)) this.#scheduleRecheck();
    if (!isDeepStrictEqual(before, this.confirmed)) this.#options.onChange();
  }
  /** Like `report`, for a check with only one kind of fault. `detail` is the check's error, or "" if it has passed. */
  reportError(kind: FaultKind, detail: string): void {
    this.report(kind.text, detail === '' ? [] : [{ ...kind, detail }]);
  }
  stop(): void {
    this.#isStopped = true;
    this.#cancelRecheck?.();
  }

  #track(fault: KnownNodeFault, previous: readonly TrackedFault[]): TrackedFault {
    const now = this.#options.clock.monotonic();
    const last = previous.find((candidate) => candidate.fault.text === fault.text);
    if (!last) return { fault, at: now, isConfirmed: false };
    const wait = last.isConfirmed ? DETAIL_UPDATE_INTERVAL : limits.node_fault_confirm_ms;
    return now - last.at < wait ? last : { fault, at: now, isConfirmed: true };
  }
  #scheduleRecheck(): void {
    const { clock, recheck } = this.#options;
    if (!recheck) return;
    this.#cancelRecheck ??= clock.after(limits.node_fault_confirm_ms, () => {
      this.#cancelRecheck = undefined;
      if ([...this.#byCheck.values()].flat().some(({ isConfirmed }) => !isConfirmed)) recheck();
    });
  }
}

export type FaultKind = Omit<KnownNodeFault, 'detail'>;

/** Returns the kind of fault for failing work that the node retries until it succeeds. */
export const createRetryingFault = (code: FaultCode, text: string): FaultKind => ({
  code,
  text,
  advice: 'Remove the cause on that host. The node keeps trying',
});

/**
 * Returns the kind of fault for a missing optional component of the host. Overlay networks still work without it, so it
 * causes no alert. The fault's text (`impact`) says what does not work. `OPTIONAL_PARTS` lists these components, such
 * as kernel modules. `packaging` describes the packages of the host's Linux distribution, for the advice.
 */
export const createDegradedFault = (
  part: OptionalPartName,
  packaging: DistributionPackaging | undefined,
): FaultKind => ({
  code: 'degraded',
  text: OPTIONAL_PARTS[part].impact,
  advice: adviseOptionalPart(part, packaging),
});
