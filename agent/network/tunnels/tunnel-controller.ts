/**
 * Manages this node's WireGuard tunnels to the other nodes (its peers), which encrypt the overlay traffic. It
 * configures the peers of the WireGuard device, and advances the "stage" of each pair of nodes. A `new` pair becomes
 * `encrypted` after a handshake, or else `plain` (unencrypted VXLAN). After a later handshake, a `plain` pair goes
 * through `switching` to `encrypted`. Each node also has an encryption state of its own: `ready`, `idle` (not set up)
 * or `unable`.
 *
 * WireGuard does not announce handshakes, so the device is polled, and frequently only while a handshake is expected.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { usesTunnel } from '../../../model/network/encryption.js';
import type { EncryptionStatus } from '../../../proto/gen/swarm/v1/EncryptionStatus.js';
import type { NetworkPeer } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import type { TunnelDetour } from '../../../proto/gen/swarm/v1/TunnelDetour.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { NetworkRecordIndex } from '../records.js';
import type { TunnelState, WireguardDevice } from '../wireguard.js';
import { findDetourAddress, ENDPOINT_ATTEMPT_DURATION, type EndpointSearch } from './endpoint.js';
import { IDLE_TUNNEL_STATUS, type LocalTunnelStatus } from './local-status.js';
import { hasHadTunnel, computeNextStage, type PairStage } from './pair.js';
import { planPeers } from './peers.js';

/**
 * `expecting`: a handshake is due. `searching`: it is overdue, and the peer's other addresses are being tried.
 * `resting`: the peer is connected, or not ready.
 */
const POLL_INTERVALS = { expecting: 1_000, searching: ENDPOINT_ATTEMPT_DURATION, resting: 20_000 } satisfies Record<
  string,
  Millis
>;

export interface TunnelControllerOptions {
  /** This node's copy of the cluster's network state: its overlay networks, its peers, and the stage of each pair. */
  records: NetworkRecordIndex;
  wireguard: Pick<WireguardDevice, 'read' | 'setPeers' | 'problem' | 'publicKey'>;
  clock: Clock;
  log: Log;
  /** Called when there is work to do. The owner must then call `reconcile`. */
  onDue: () => void;
  /** Called with the changed stages, by the peer's node id. The owner must store them in `records`. */
  onStages: (stages: ReadonlyMap<string, PairStage>) => void;
  /** Called when `status` has changed. */
  onStatus: () => void;
}

export class TunnelController {
  readonly #options: TunnelControllerOptions;
  #localStatus = IDLE_TUNNEL_STATUS;
  /** The ids of the nodes with which this node's traffic is unencrypted. */
  #plainPeers: string[] = [];
  /** The "detours": peers that respond at another address than the one they announce. */
  #detours: TunnelDetour[] = [];
  /** The progress of trying each peer's addresses until one responds, by the peer's public key. */
  #addressSearches: ReadonlyMap<string, EndpointSearch> = new Map();
  /** By the peer's node id: the pair's stage and both nodes' encryption states, and since when they are unchanged. */
  readonly #pairStates = new Map<string, { situation: string; since: Millis }>();
  #needsReconcile = true;
  #cancelPoll: Cancel = () => undefined;

  constructor(options: TunnelControllerOptions) {
    this.#options = options;
  }

  get status(): EncryptionStatus {
    const { problem } = this.#options.wireguard;
    return {
      ...this.#localStatus,
      ...(problem !== '' && { state: 'unable', problem }),
      plain_peers: this.#plainPeers,
      detours: this.#detours,
    };
  }

  /**
   * Why peers cannot reach this node's tasks, although the swarm does not require encryption; "" if they can. That
   * happens if this node has no WireGuard key, while a peer that has had a tunnel to it accepts only encrypted traffic.
   */
  get problem(): string {
    const { records, wireguard } = this.#options;
    const isCutOff =
      wireguard.publicKey === '' && records.peers.keys().some((id) => hasHadTunnel(records.getPairStage(id)));
    return isCutOff ? `its peers accept only encrypted traffic from it: ${wireguard.problem}` : '';
  }

  /** Call it when the devices and the host's firewall are set up. */
  setLocalStatus(localStatus: LocalTunnelStatus): void {
    if (isSameMessage(localStatus, this.#localStatus)) return;
    this.#localStatus = localStatus;
    this.#options.onStatus();
    this.#requestReconcile();
  }
  /** Call it when peers, networks or devices may have changed. */
  markDue(): void {
    this.#needsReconcile = true;
  }

  /** Does nothing unless a reconcile is due. Throws COMMAND_FAILED, in which case it stays due. */
  async reconcile(): Promise<void> {
    if (!this.#needsReconcile) return;
    this.#needsReconcile = false;
    this.#cancelPoll();
    try {
      await this.#reconcilePeers();
    } catch (error) {
      this.#needsReconcile = true;
      throw error;
    } finally {
      this.#advancePairs();
      this.#reportPlainPeers();
      this.#schedulePoll();
    }
  }
  stop(): void {
    this.#cancelPoll();
  }

  async #reconcilePeers(): Promise<void> {
    const { records, wireguard, clock } = this.#options;
    const network = records.networks.values().find(usesTunnel);
    const device = network && (await wireguard.read());
    if (!device) {
      this.#addressSearches = new Map();
      return this.#reportDetours(new Map());
    }
    const input = { device, searches: this.#addressSearches, isBehindNat: network.behind_nat, now: clock.monotonic() };
    const { changes, searches } = planPeers(records.peers.values(), input);
    await wireguard.setPeers(changes);
    this.#addressSearches = searches;
    this.#reportDetours(device.peers);
  }
  #reportDetours(devicePeers: TunnelState['peers']): void {
    const { records, onStatus } = this.#options;
    const detours = [...records.peers.values()].flatMap(({ node_id, wireguard_key: key }) => {
      const [search, peer] = [this.#addressSearches.get(key), devicePeers.get(key)];
      const addr = search && peer && findDetourAddress(search, peer);
      return addr === undefined ? [] : { node_id, addr };
    });
    const reported = detours.slice(0, limits.tunnel_detours_reported_max);
    if (isDeepStrictEqual(reported, this.#detours)) return;
    this.#detours = reported;
    onStatus();
  }

  #advancePairs(): void {
    const { records, log, onStages } = this.#options;
    const { encryption: mode, peers } = records;
    for (const id of this.#pairStates.keys()) if (mode === 'off' || !peers.has(id)) this.#pairStates.delete(id);
    if (mode === 'off') return;
    const changed = new Map<string, PairStage>();
    for (const [id, peer] of peers) {
      const states = [this.status.state, peer.encryption] as const;
      const stage = records.getPairStage(id);
      const next = computeNextStage(stage, {
        mode,
        states,
        isConnected: this.#isConnected(peer),
        age: this.#trackStateAge(peer),
      });
      if (next !== stage) changed.set(id, next);
      if (next !== stage && next === 'plain') log.warn({ node: id }, 'no tunnel to a node: using plain VXLAN');
    }
    if (changed.size > 0) onStages(changed);
  }
  #reportPlainPeers(): void {
    const { records, onStatus } = this.#options;
    const plain = [...records.peers.keys()].filter((id) => records.getPairStage(id) === 'plain');
    const reported = plain.sort().slice(0, limits.plain_peers_reported_max);
    if (reported.join() === this.#plainPeers.join()) return;
    this.#plainPeers = reported;
    onStatus();
  }

  #schedulePoll(): void {
    const { records, clock } = this.#options;
    const delay = Math.min(...[...records.peers.values()].map((peer) => this.#computePollDelay(peer)));
    if (delay < Infinity) this.#cancelPoll = clock.after(delay, () => this.#requestReconcile());
  }
  #computePollDelay(peer: NetworkPeer): Millis {
    if (this.#options.records.getPairStage(peer.node_id) === 'switching')
      return Math.max(0, limits.tunnel_switch_ms - this.#trackStateAge(peer));
    if (!this.#addressSearches.has(peer.wireguard_key)) return Infinity;
    if (peer.encryption !== 'ready' || this.#isConnected(peer)) return POLL_INTERVALS.resting;
    return this.#trackStateAge(peer) <= limits.tunnel_handshake_ms
      ? POLL_INTERVALS.expecting
      : POLL_INTERVALS.searching;
  }
  #requestReconcile(): void {
    this.#needsReconcile = true;
    this.#options.onDue();
  }

  #isConnected({ wireguard_key }: NetworkPeer): boolean {
    return this.#addressSearches.get(wireguard_key)?.isConnected ?? false;
  }
  /** Returns for how long the pair's stage and both nodes' states have been unchanged. */
  #trackStateAge({ node_id: id, encryption }: NetworkPeer): Millis {
    const { records, clock } = this.#options;
    const situation = [records.getPairStage(id), this.status.state, encryption].join();
    const previous = this.#pairStates.get(id);
    if (previous?.situation === situation) return clock.monotonic() - previous.since;
    this.#pairStates.set(id, { situation, since: clock.monotonic() });
    return 0;
  }
}
