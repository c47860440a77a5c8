/**
 * Manages this node's WireGuard tunnels to its peers. It reads the device, applies the plan for the device's peers
 * (peers.ts), and advances the stage of each pair of nodes, from plain VXLAN to the tunnel (pair.ts). A "detour" is a
 * peer that responds at another address than it announces.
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
import { sameMessage } from '../../../proto/objects.js';
import type { Records } from '../records.js';
import type { TunnelState, Wireguard } from '../wireguard.js';
import { detourOf, ATTEMPT_MS, type Search } from './endpoint.js';
import { IDLE, type OwnEnd } from './own-end.js';
import { hasHadTunnel, nextStage, type PairStage } from './pair.js';
import { planPeers } from './peers.js';

const POLL = { expecting: 1_000, searching: ATTEMPT_MS, resting: 20_000 } satisfies Record<string, Millis>;

export interface TunnelsOptions {
  records: Records;
  wireguard: Pick<Wireguard, 'read' | 'setPeers' | 'problem' | 'publicKey'>;
  clock: Clock;
  log: Log;
  /** Must lead to a call of `reconcile`. */
  onDue: () => void;
  /** Must put the changed stages, by node id, into `records`. */
  onStages: (stages: ReadonlyMap<string, PairStage>) => void;
  /** Called when `status` has changed. */
  onStatus: () => void;
}

export class Tunnels {
  readonly #options: TunnelsOptions;
  #ownEnd = IDLE;
  #plainPeers: string[] = [];
  #detours: TunnelDetour[] = [];
  /** The state of the search for each peer's endpoint, by the peer's public key. */
  #searches: ReadonlyMap<string, Search> = new Map();
  /** By the peer's node id: the pair's stage and both nodes' encryption states, and since when they are unchanged. */
  readonly #situations = new Map<string, { situation: string; since: Millis }>();
  #isDue = true;
  #cancelPoll: Cancel = () => undefined;

  constructor(options: TunnelsOptions) {
    this.#options = options;
  }

  get status(): EncryptionStatus {
    const { problem } = this.#options.wireguard;
    return {
      ...this.#ownEnd,
      ...(problem !== '' && { state: 'unable', problem }),
      plain_peers: this.#plainPeers,
      detours: this.#detours,
    };
  }

  /** Why peers cannot reach this node's tasks, although the swarm does not require encryption; "" if they can. */
  get problem(): string {
    const { records, wireguard } = this.#options;
    const isCutOff =
      wireguard.publicKey === '' && [...records.peers.keys()].some((id) => hasHadTunnel(records.stageOf(id)));
    return isCutOff ? `its peers accept only encrypted traffic from it: ${wireguard.problem}` : '';
  }

  /** Call it when the devices and the host's firewall are set up. */
  noteOwnEnd(ownEnd: OwnEnd): void {
    if (sameMessage(ownEnd, this.#ownEnd)) return;
    this.#ownEnd = ownEnd;
    this.#options.onStatus();
    this.#becomeDue();
  }
  /** Call it when peers, networks or devices may have changed. */
  noteChange(): void {
    this.#isDue = true;
  }

  /** Does nothing unless a reconcile is due. Throws COMMAND_FAILED, in which case it stays due. */
  async reconcile(): Promise<void> {
    if (!this.#isDue) return;
    this.#isDue = false;
    this.#cancelPoll();
    try {
      await this.#keepPeers();
    } catch (error) {
      this.#isDue = true;
      throw error;
    } finally {
      this.#advancePairs();
      this.#reportPlainPeers();
      this.#pollLater();
    }
  }
  stop(): void {
    this.#cancelPoll();
  }

  async #keepPeers(): Promise<void> {
    const { records, wireguard, clock } = this.#options;
    const network = [...records.networks.values()].find(usesTunnel);
    const device = network && (await wireguard.read());
    if (!device) {
      this.#searches = new Map();
      return this.#reportDetours(new Map());
    }
    const facts = { device, searches: this.#searches, isBehindNat: network.behind_nat, now: clock.monotonic() };
    const { changes, searches } = planPeers(records.peers.values(), facts);
    await wireguard.setPeers(changes);
    this.#searches = searches;
    this.#reportDetours(device.peers);
  }
  #reportDetours(found: TunnelState['peers']): void {
    const { records, onStatus } = this.#options;
    const all = [...records.peers.values()].flatMap(({ node_id, wireguard_key: key }) => {
      const [search, peer] = [this.#searches.get(key), found.get(key)];
      const addr = search && peer && detourOf(search, peer);
      return addr === undefined ? [] : { node_id, addr };
    });
    const named = all.slice(0, limits.tunnel_detours_reported_max);
    if (isDeepStrictEqual(named, this.#detours)) return;
    this.#detours = named;
    onStatus();
  }

  #advancePairs(): void {
    const { records, log, onStages } = this.#options;
    const { encryption: mode, peers } = records;
    for (const id of this.#situations.keys()) if (mode === 'off' || !peers.has(id)) this.#situations.delete(id);
    if (mode === 'off') return;
    const changed = new Map<string, PairStage>();
    for (const [id, peer] of peers) {
      const states = [this.status.state, peer.encryption] as const;
      const stage = records.stageOf(id);
      const next = nextStage(stage, { mode, states, isConnected: this.#isConnected(peer), age: this.#ageOf(peer) });
      if (next !== stage) changed.set(id, next);
      if (next !== stage && next === 'plain') log.warn({ node: id }, 'no tunnel to a node: using plain VXLAN');
    }
    if (changed.size > 0) onStages(changed);
  }
  #reportPlainPeers(): void {
    const { records, onStatus } = this.#options;
    const plain = [...records.peers.keys()].filter((id) => records.stageOf(id) === 'plain');
    const named = plain.sort().slice(0, limits.plain_peers_reported_max);
    if (named.join() === this.#plainPeers.join()) return;
    this.#plainPeers = named;
    onStatus();
  }

  #pollLater(): void {
    const { records, clock } = this.#options;
    const delay = Math.min(...[...records.peers.values()].map((peer) => this.#pollFor(peer)));
    if (delay < Infinity) this.#cancelPoll = clock.after(delay, () => this.#becomeDue());
  }
  #pollFor(peer: NetworkPeer): Millis {
    if (this.#options.records.stageOf(peer.node_id) === 'switching')
      return Math.max(0, limits.tunnel_switch_ms - this.#ageOf(peer));
    if (!this.#searches.has(peer.wireguard_key)) return Infinity;
    if (peer.encryption !== 'ready' || this.#isConnected(peer)) return POLL.resting;
    return this.#ageOf(peer) <= limits.tunnel_handshake_ms ? POLL.expecting : POLL.searching;
  }
  #becomeDue(): void {
    this.#isDue = true;
    this.#options.onDue();
  }

  #isConnected({ wireguard_key }: NetworkPeer): boolean {
    return this.#searches.get(wireguard_key)?.isConnected ?? false;
  }
  #ageOf({ node_id: id, encryption }: NetworkPeer): Millis {
    const { records, clock } = this.#options;
    const situation = [records.stageOf(id), this.status.state, encryption].join();
    const known = this.#situations.get(id);
    if (known?.situation === situation) return clock.monotonic() - known.since;
    this.#situations.set(id, { situation, since: clock.monotonic() });
    return 0;
  }
}
