/**
 * Compares the engine's networks and the VXLAN devices with the network records that the managers have sent, and
 * creates the missing ones. One pass is called a check. This loop is separate from the record reconciler, which writes
 * endpoints to the kernel: a busy engine takes seconds to respond or to create a network, and the tasks behind DNS
 * names and published ports keep changing meanwhile.
 */
import { SingleFlight } from '../../lib/single-flight.js';
import type { NetworkApplier } from './applier.js';
import type { DeviceManager } from './device-manager.js';
import {
  STOPPED_RESULT,
  joinErrors,
  type ReconcileConditions,
  type NetworkApplyResult,
  type RecordReconciler,
} from './record-reconciler.js';
import type { NetworkRecordIndex } from './records.js';

export interface DeviceReconcilerOptions extends ReconcileConditions {
  devices: Pick<DeviceManager, 'reconcile'>;
  records: NetworkRecordIndex;
  /** Applies the device state that a check has found. */
  recordReconciler: Pick<RecordReconciler, 'request'>;
  applier: Pick<NetworkApplier, 'syncFirewallAndDns' | 'problems'>;
  /** Called after each check with all remaining problems; "" for none. */
  onResult: (err: string) => void;
}

export class DeviceReconciler {
  readonly #options: DeviceReconcilerOptions;
  readonly #reconciliations = new SingleFlight(() => this.#reconcile());
  /** Whether the next check also repairs what other programs have changed. */
  #isFullCheckPending = false;
  /** Networks that have changed since the last check began, and those that the current check covers. */
  #changedNetworkIds = new Set<string>();
  #networkIdsInProgress = new Set<string>();
  #firewallAndDnsSync = Promise.resolve();

  constructor(options: DeviceReconcilerOptions) {
    this.#options = options;
  }

  /** Marks networks for the next check. */
  markChanged(networkIds: Iterable<string>): void {
    for (const id of networkIds) this.#changedNetworkIds.add(id);
  }
  /** Whether the network was checked since its last change. */
  isReconciled(networkId: string): boolean {
    return !this.#changedNetworkIds.has(networkId) && !this.#networkIdsInProgress.has(networkId);
  }

  /** Runs a check that begins after this call. Resolves with its result. */
  reconcile(): Promise<NetworkApplyResult> {
    return this.#reconciliations.request();
  }
  /** Like `reconcile`, but also restores what somebody else has changed. */
  checkAll(): Promise<NetworkApplyResult> {
    this.#isFullCheckPending = true;
    return this.reconcile();
  }
  /**
   * Like `checkAll`, but repairs our nftables table, neighbours and forwarding entries first, without waiting for the
   * engine.
   */
  async checkKernelFirst(): Promise<NetworkApplyResult> {
    await this.#options.recordReconciler.request({ isFullCheck: true });
    return this.reconcile();
  }
  waitUntilIdle(): Promise<void> {
    return this.#reconciliations.settled();
  }
  /** Call it after `signal` is aborted. Does not wait for a check that still waits for the engine. */
  stop(): Promise<void> {
    return this.#firewallAndDnsSync;
  }

  /**
   * Does nothing while `isIdle`, that is, while the node has no information about networks yet. `mayRemove` is true
   * once a manager has sent all records.
   */
  async #reconcile(): Promise<NetworkApplyResult> {
    const { devices, records, recordReconciler, applier, isIdle, mayRemove, onResult, signal } = this.#options;
    if (signal.aborted) return STOPPED_RESULT;
    if (isIdle()) return { err: '' };
    const isFullCheck = this.#isFullCheckPending;
    this.#isFullCheckPending = false;
    this.#networkIdsInProgress = this.#changedNetworkIds;
    this.#changedNetworkIds = new Set();
    const deviceState = await devices.reconcile([...records.networks.values()], { mayRemove: mayRemove(), signal });
    const { err } = await recordReconciler.request({ devices: deviceState, isFullCheck });
    if (!deviceState.networks) this.markChanged(this.#networkIdsInProgress); // the engine has not answered
    this.#networkIdsInProgress = new Set();
    if (signal.aborted) return STOPPED_RESULT;
    this.#firewallAndDnsSync = applier.syncFirewallAndDns(deviceState);
    await this.#firewallAndDnsSync;
    const problems = joinErrors([err, ...applier.problems]);
    onResult(problems);
    return { err: problems };
  }
}
