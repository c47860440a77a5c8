/**
 * Creates the Docker networks and VXLAN devices that the managers' network records call for, and that this node lacks.
 * One pass is called a check.
 *
 * A second loop, the record reconciler, writes the addresses of tasks to the kernel. The two are separate because a
 * busy Docker engine takes seconds to respond or to create a network, and changes to the tasks behind DNS names and
 * published ports must not wait for that.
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
  /** Is given the networks and devices that exist after a check, and writes their kernel entries. */
  recordReconciler: Pick<RecordReconciler, 'request'>;
  applier: Pick<NetworkApplier, 'syncFirewallAndDns' | 'problems'>;
  /** Called after each check with all remaining problems; "" for none. */
  onResult: (err: string) => void;
}

export class DeviceReconciler {
  readonly #options: DeviceReconcilerOptions;
  readonly #reconciliations = new SingleFlight(() => this.#reconcile());
  /** Whether the next check also repairs the kernel's network settings that other programs have changed. */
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
  /** Like `reconcile`, but also repairs the kernel's network settings that other programs have changed. */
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
  /**
   * Resolves when the last update of the firewall and DNS has finished. Call it after `signal` is aborted. Does not
   * wait for a check that is still waiting for the engine.
   */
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
