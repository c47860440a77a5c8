/**
 * Compares the engine's networks and the VXLAN devices with the managers' records, and creates the missing ones. This
 * loop is separate from the record reconciler, which writes endpoints to the kernel: a busy engine takes seconds to
 * respond or to create a network, and the backends of names and ports keep changing meanwhile.
 */
import { SingleFlight } from '../../lib/single-flight.js';
import type { Applier } from './apply.js';
import type { Devices } from './devices.js';
import { STOPPED, together, type Conditions, type Outcome, type RecordReconciler } from './record-reconciler.js';
import type { Records } from './records.js';

export interface DeviceReconcilerOptions extends Conditions {
  devices: Pick<Devices, 'reconcile'>;
  records: Records;
  /** Applies the device state that a check has found. */
  enforcement: Pick<RecordReconciler, 'request'>;
  applier: Pick<Applier, 'followUp' | 'problems'>;
  /** Called after each check with all remaining problems; "" for none. */
  onOutcome: (err: string) => void;
}

export class DeviceReconciler {
  readonly #options: DeviceReconcilerOptions;
  readonly #reconciliations = new SingleFlight(() => this.#look());
  /** Whether the next check also repairs what other programs have changed. */
  #atEverything = false;
  /** Networks that have changed since the last check began, and those that the current check covers. */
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

  /** Runs a check that begins after this call. Resolves with its result. */
  look(): Promise<Outcome> {
    return this.#reconciliations.ask();
  }
  /** Like `reconcile`, but also restores what somebody else has changed. */
  check(): Promise<Outcome> {
    this.#atEverything = true;
    return this.look();
  }
  /** Like `checkAll`, but repairs the kernel's table and entries first, without waiting for the engine. */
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
