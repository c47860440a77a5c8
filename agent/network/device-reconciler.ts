/**
 * Compares the engine's networks and the VXLAN devices with the records, and creates missing ones. This happens beside
 * the runs that put records in force: a busy engine takes seconds to answer or to create a network, and backends of
 * names and ports change meanwhile.
 */
import { SingleFlight } from '../../lib/single-flight.js';
import type { Applier } from './apply.js';
import type { Devices } from './devices.js';
import { STOPPED, together, type Conditions, type Outcome, type RecordReconciler } from './record-reconciler.js';
import type { Records } from './records.js';

export interface DeviceReconcilerOptions extends Conditions {
  devices: Pick<Devices, 'reconcile'>;
  records: Records;
  /** Applies the state that was found. */
  enforcement: Pick<RecordReconciler, 'request'>;
  applier: Pick<Applier, 'followUp' | 'problems'>;
  /** Called after each check with all remaining problems; "" for none. */
  onOutcome: (err: string) => void;
}

export class DeviceReconciler {
  readonly #options: DeviceReconcilerOptions;
  readonly #reconciliations = new SingleFlight(() => this.#look());
  /** Whether the next check covers everything. */
  #atEverything = false;
  /** Networks that have changed since the last check began, and those that the present check covers. */
  #changed = new Set<string>();
  #underWay = new Set<string>();
  #followingUp = Promise.resolve();

  constructor(options: DeviceReconcilerOptions) {
    this.#options = options;
  }

  /** Marks networks for the next check. */
  changed(networkIds: Iterable<string>): void {
    for (const id of networkIds) this.#changed.add(id);
  }
  /** Whether the network was checked since its last change. */
  hasSeen(networkId: string): boolean {
    return !this.#changed.has(networkId) && !this.#underWay.has(networkId);
  }

  /** Runs a check that begins after this call. Resolves with its outcome. */
  look(): Promise<Outcome> {
    return this.#reconciliations.ask();
  }
  /** The same, but also restores what somebody else has changed. */
  check(): Promise<Outcome> {
    this.#atEverything = true;
    return this.look();
  }
  /** The same, but does not let the kernel's table and entries wait for the engine. */
  async checkKernelFirst(): Promise<Outcome> {
    await this.#options.enforcement.request({ everything: true });
    return this.look();
  }
  settled(): Promise<void> {
    return this.#reconciliations.settled();
  }
  /** Call it after `signal` is aborted. Does not wait for a check that still waits for the engine. */
  stop(): Promise<void> {
    return this.#followingUp;
  }

  async #look(): Promise<Outcome> {
    const { devices, records, enforcement, applier, isIdle, mayRemove, onOutcome, signal } = this.#options;
    if (signal.aborted) return STOPPED;
    if (isIdle()) return { err: '' };
    const everything = this.#atEverything;
    this.#atEverything = false;
    this.#underWay = this.#changed;
    this.#changed = new Set();
    const found = await devices.reconcile([...records.networks.values()], { mayRemove: mayRemove(), signal });
    const { err } = await enforcement.request({ devices: found, everything });
    if (!found.networks) this.changed(this.#underWay); // the engine has not answered
    this.#underWay = new Set();
    if (signal.aborted) return STOPPED;
    this.#followingUp = applier.followUp(found);
    await this.#followingUp;
    const all = together([err, ...applier.problems]);
    onOutcome(all);
    return { err: all };
  }
}
