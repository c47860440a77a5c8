/**
 * Handles the engine's network events. When a network is created or destroyed, it reconciles the Linux devices of this
 * node's overlay networks. It also reports containers that leave a network, and looks for standalone containers
 * (`docker run --network`), which belong to no task. Only attachable networks admit those. A network's `range` is its
 * IP address range for standalone containers, and is "" if the network is not attachable.
 */
import type { Backoff } from '../../lib/backoff.js';
import type { Cancel, Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { EngineNetworkDetails, NetworkEvent } from '../engine/engine.js';
import type { SingleFlight } from '../../lib/single-flight.js';
import type { NetworkApplier } from './applier.js';
import type { StandaloneContainerTracker } from './standalone-containers.js';
import type { DeviceReconciler } from './device-reconciler.js';
import type { DeviceManager } from './device-manager.js';
import { watchEngineNetworks } from './engine-events.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import type { NetworkRecordIndex } from './records.js';
import type { NetworksOptions } from './options.js';

export interface NetworkEventHandlerOptions extends Pick<NetworksOptions, 'engine' | 'onLeft' | 'clock' | 'log'> {
  /** The networks that the managers have told this node about. */
  records: NetworkRecordIndex;
  devices: DeviceManager;
  deviceReconciler: DeviceReconciler;
  /** Applies those networks to this host. Only its list of the engine's networks is used here. */
  applier: NetworkApplier;
  standalone: StandaloneContainerTracker;
  /** Enables hairpin mode on the bridge ports of containers. */
  hairpinUpdates: SingleFlight<void>;
  scanStandalone: () => Promise<void>;
}

/** How long after an event the engine's list of containers shows the change. The engine writes to its disk first. */
const ENGINE_LIST_DELAY: Millis = 250;

export class NetworkEventHandler {
  readonly #options: NetworkEventHandlerOptions;
  #hasSubscribedBefore = false;
  #cancelRescan: Cancel = () => undefined;

  constructor(options: NetworkEventHandlerOptions) {
    this.#options = options;
  }

  /**
   * Follows the engine's events until `signal` is aborted. After a resubscription, events may have been missed, so the
   * callback for disconnected containers is called without an id: `onLeft(undefined)` reports that any container may
   * have left its network.
   */
  watch(backoff: Backoff, signal: AbortSignal): Promise<void> {
    const { engine, devices, records, deviceReconciler, onLeft, clock, log } = this.#options;
    const onSubscribed = (): void => {
      devices.invalidateEngineInfo();
      if (this.#hasSubscribedBefore) onLeft(undefined);
      this.#hasSubscribedBefore = true;
      // The engine may have restarted, and put its own firewall rules before ours.
      if (records.networks.size > 0) void deviceReconciler.checkAll();
    };
    const onEvent = (event: NetworkEvent): void => this.#onEvent(event);
    return watchEngineNetworks({ engine, clock, backoff, log, onSubscribed, onEvent }, signal);
  }

  stop(): void {
    this.#cancelRescan();
  }

  #onEvent({ kind, networkId, containerId }: NetworkEvent): void {
    const { records, deviceReconciler, applier, standalone, hairpinUpdates, scanStandalone, onLeft, clock, log } =
      this.#options;
    if (kind === 'disconnect' && containerId !== '') onLeft(containerId);
    if (kind === 'create' || kind === 'destroy') {
      if (records.networks.size > 0) void deviceReconciler.reconcile();
      return;
    }
    const { engineNetworks = [] } = applier;
    const { labels = {} } = engineNetworks.find(({ id }) => id === networkId) ?? {};
    const network = records.networks.get(labels[NETWORK_LABEL] ?? '');
    if (containerId !== '' && network && network.range !== '')
      void standalone.handleNetworkEvent(network, containerId, kind);
    const mayBeStandalone = records.networks.values().some(({ id, range }) => {
      // An event that names no network may affect any of them. Events of networks that are not attachable are ignored:
      // a scan for each task that starts there would cost too much, and the next regular check finds their containers
      // anyway.
      const isAffected = (engineNetwork: EngineNetworkDetails): boolean =>
        networkId === '' || (engineNetwork.id === networkId && range !== '');
      return engineNetworks.some((engineNetwork) => hasNetworkId(engineNetwork, id) && isAffected(engineNetwork));
    });
    if (!mayBeStandalone) return;
    void scanStandalone();
    this.#cancelRescan();
    this.#cancelRescan = clock.after(ENGINE_LIST_DELAY, () => void scanStandalone());
    void hairpinUpdates
      .request()
      .catch((error: unknown) => log.warn({ err: getErrorMessage(error) }, 'cannot configure a port of a bridge'));
  }
}

const hasNetworkId = ({ labels }: EngineNetworkDetails, networkId: string): boolean =>
  labels[NETWORK_LABEL] === networkId;
