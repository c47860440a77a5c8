/**
 * Handles the engine's network events: reconciles the devices when a network is created or destroyed, reports
 * containers that leave a network, and looks for standalone containers (`docker run --network`).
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
  records: NetworkRecordIndex;
  devices: DeviceManager;
  deviceReconciler: DeviceReconciler;
  applier: NetworkApplier;
  standalone: StandaloneContainerTracker;
  /** Enables hairpin mode on the bridge ports of containers. */
  hairpinUpdates: SingleFlight<void>;
  scanStandalone: () => Promise<void>;
}

/** How long after an event the engine's list of containers reflects it: the engine writes to its disk first. */
const ENGINE_LIST_DELAY: Millis = 250;

export class NetworkEventHandler {
  readonly #options: NetworkEventHandlerOptions;
  #hasSubscribedBefore = false;
  #cancelRescan: Cancel = () => undefined;

  constructor(options: NetworkEventHandlerOptions) {
    this.#options = options;
  }

  /** Runs until `signal` is aborted. */
  watch(backoff: Backoff, signal: AbortSignal): Promise<void> {
    const { engine, devices, records, deviceReconciler, onLeft, clock, log } = this.#options;
    const onSubscribed = (): void => {
      devices.invalidateEngineInfo();
      if (this.#hasSubscribedBefore) onLeft(undefined);
      this.#hasSubscribedBefore = true;
      // The engine may have restarted, and put its own rules before ours.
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
    const mayBeStandalone = [...records.networks.values()].some(({ id, range }) => {
      // The next regular check finds containers in networks that are not attachable. An extra check for each task there
      // is not worth the cost.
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
