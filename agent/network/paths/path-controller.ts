/**
 * Connects the monitor that probes the paths to other nodes with this node's network records, kernel and proxy. New
 * connections avoid the tasks behind a broken path.
 */
import type { Clock } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { PathStatus } from '../../../proto/gen/swarm/v1/PathStatus.js';
import type { NetworkApplier } from '../applier.js';
import type { CommandRunner } from '../commands.js';
import type { NetworkApplyResult } from '../record-reconciler.js';
import type { NetworkRecordIndex } from '../records.js';
import { PathMonitor } from './monitor.js';
import { computeAssumedMtu, isPathNeeded, planPaths, type PeerPath } from './plan.js';
import type { SendProbe } from './probe.js';
import { buildPathReport, type PathReport } from './verify.js';

export interface PathProbeOptions {
  /** If undefined, the node sends no probes. */
  sendProbe?: SendProbe | undefined;
  /** Called when `status` or `mtu` has changed. */
  onPaths?: () => void;
  /** Called when `avoidedTasks` have changed without a change of the records. */
  onAvoided?: () => void;
}

interface PathControllerOptions extends PathProbeOptions {
  records: NetworkRecordIndex;
  applier: Pick<NetworkApplier, 'devices' | 'dirty'>;
  networks: { waitUntilApplied(): Promise<NetworkApplyResult>; waitUntilSettled(): Promise<NetworkApplyResult> };
  commands: CommandRunner;
  selfAddr: () => string;
  clock: Clock;
  random: Random;
  log: Log;
}

export class PathController {
  readonly #options: PathControllerOptions;
  readonly #monitor: PathMonitor | undefined;
  #mtu = 0;

  constructor(options: PathControllerOptions) {
    const { sendProbe: send, records, applier } = options;
    this.#options = options;
    this.#monitor =
      send &&
      new PathMonitor({
        ...options,
        send,
        plan: () => planPaths(records, applier.devices, options.selfAddr()),
        countPeers: () => records.peers.size,
        onAvoid: (paths) => this.#avoidPaths(paths),
        onStatus: () => options.onPaths?.(),
      });
  }

  /** Undefined if no path is broken. */
  get status(): PathStatus | undefined {
    return this.#monitor?.status;
  }
  /**
   * The MTU that TCP connections to this node assume for its host. Peers need it for the size of their probes. 0 if it
   * is not known yet.
   */
  get mtu(): number {
    return this.#mtu;
  }
  /** The ids of the tasks that this node's proxy cannot reach. */
  get avoidedTasks(): ReadonlySet<string> {
    const { unreachableEndpoints: avoided, networks } = this.#options.records;
    return new Set(avoided.flatMap(({ network_id, task_id }) => (networks.get(network_id)?.ingress ? task_id : [])));
  }

  /** Call it when the records or the devices may have changed. */
  handleChange(): void {
    const { records, applier, selfAddr, onPaths } = this.#options;
    if (!this.#monitor || applier.devices.length === 0) return;
    this.#monitor.invalidate();
    const mtu = computeAssumedMtu(records, applier.devices, selfAddr());
    if (mtu === this.#mtu) return;
    this.#mtu = mtu;
    onPaths?.();
  }
  /** Tests the paths to these nodes now. With an empty list, it tests the paths that tasks need. */
  async test(peerIds: readonly string[]): Promise<PathReport> {
    const { networks, commands, selfAddr } = this.#options;
    await networks.waitUntilSettled();
    const isSelected = peerIds.length === 0 ? isPathNeeded : ({ peer }: PeerPath) => peerIds.includes(peer.node_id);
    return buildPathReport((await this.#monitor?.test(isSelected)) ?? [], commands, selfAddr());
  }
  stop(): void {
    this.#monitor?.stop();
  }

  #avoidPaths(paths: readonly PeerPath[]): void {
    const { records, applier, networks, onAvoided } = this.#options;
    const destinations = paths.flatMap(({ peer: { node_id }, networkIds }) =>
      networkIds.map((network_id) => ({ node_id, network_id })),
    );
    records.setUnreachable(destinations, applier.dirty);
    void networks.waitUntilApplied();
    onAvoided?.();
  }
}
