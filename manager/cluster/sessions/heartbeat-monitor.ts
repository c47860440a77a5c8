/**
 * Detects missing heartbeats on open connections. Each peer must send a heartbeat within its grace period, and is in
 * the state `heard` while it does. Shortly before the period ends without a heartbeat, the monitor sends the peer some
 * data (state `pinged`), to learn whether its host still acknowledges TCP data. When the period ends, the peer becomes
 * `silent` if its host has acknowledged the data. Otherwise the peer is reported as lost.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { PEER_SILENCE_MAX } from '../../../proto/rpc/tcp-connection.js';

export interface HeartbeatMonitorOptions {
  clock: Clock;
  /** Must send the peer something that its kernel has to acknowledge. */
  ping: (id: string) => void;
  /** Whether the peer's kernel still acknowledges what is sent. */
  isHostResponsive: (id: string) => Promise<boolean>;
  /** Called once when the peer has been silent for its grace period, but its host answers. */
  onSilent: (id: string) => void;
  /** Called when a silent peer sends a heartbeat again. */
  onRecovered: (id: string) => void;
  /** Called when the peer's host is gone, or the peer has been silent for too long. The peer is no longer watched. */
  onLost: (id: string, why: { isHostGone: boolean }) => void;
}

interface Peer {
  grace: Millis;
  /** May lie in the future: `watch` adds its `extraTime` to it. */
  lastHeartbeatAt: Millis;
  /** The `extraTime` that `watch` got while the peer was silent. It is added when the peer is heard again. */
  deferredExtra: Millis;
  state: 'heard' | 'pinged' | 'silent';
  cancel: Cancel;
}

/** The ping precedes the end of the grace period by this much, so that the kernel can retransmit it twice. */
const PING_LEAD_TIME: Millis = 1_250;
/** Extra time to read messages that arrived just as the timer fired. */
const READ_TIME: Millis = 50;
/**
 * If this process stalls for longer than this, its peers may be waiting for an answer from it. So their grace periods
 * start again.
 */
const STALL_MIN: Millis = 1_000;
/** A silent peer's host is checked this often in a grace period. */
const CHECKS_PER_GRACE = 5;

/**
 * Watches the sessions of agents, or the streams between managers and the leader. A silent peer keeps its connection
 * while its host answers. Recording a heartbeat does not reset a timer, so it is cheap. Time in which this process was
 * stalled does not count against the peers: after a stall, timers fire before the heartbeats that have arrived
 * meanwhile are read.
 */
export class HeartbeatMonitor {
  readonly #options: HeartbeatMonitorOptions;
  readonly #peers = new Map<string, Peer>();

  constructor(options: HeartbeatMonitorOptions) {
    this.#options = options;
  }

  /**
   * Starts a new grace period for the peer, which begins to count only after `extraTime`. If the peer is silent, the
   * new period starts when it is heard again.
   */
  watch(id: string, grace: Millis, extraTime: Millis = 0): void {
    const known = this.#peers.get(id);
    if (known?.state === 'silent') {
      known.grace = grace;
      known.deferredExtra += extraTime;
      return;
    }
    const lastHeartbeatAt = Math.max(this.#now, known?.lastHeartbeatAt ?? -Infinity) + extraTime;
    this.forget(id);
    const peer: Peer = { grace, lastHeartbeatAt, deferredExtra: 0, state: 'heard', cancel: () => {} };
    this.#peers.set(id, peer);
    this.#schedule(id, peer);
  }
  recordHeartbeat(id: string): void {
    const peer = this.#peers.get(id);
    if (!peer) return;
    peer.lastHeartbeatAt = Math.max(peer.lastHeartbeatAt, this.#now + peer.deferredExtra);
    peer.deferredExtra = 0;
    const wasSilent = peer.state === 'silent';
    peer.state = 'heard';
    if (wasSilent) this.#options.onRecovered(id);
  }
  forget(id: string): void {
    this.#peers.get(id)?.cancel();
    this.#peers.delete(id);
  }
  clear(): void {
    for (const id of [...this.#peers.keys()]) this.forget(id);
  }

  isSilent(id: string): boolean {
    return this.#peers.get(id)?.state === 'silent';
  }
  /** Counts the peers that have used up half of their grace period, and are not reported as silent yet. */
  countLate(): number {
    const now = this.#now;
    let count = 0;
    for (const { lastHeartbeatAt, grace, state } of this.#peers.values())
      if (state !== 'silent' && now - lastHeartbeatAt > grace / 2) count++;
    return count;
  }

  get #now(): Millis {
    return this.#options.clock.monotonic();
  }
  #schedule(id: string, peer: Peer): void {
    const { lastHeartbeatAt, grace, state } = peer;
    const due = {
      heard: lastHeartbeatAt + computePingTime(grace),
      pinged: lastHeartbeatAt + grace + READ_TIME,
      silent: this.#now + grace / CHECKS_PER_GRACE,
    }[state];
    peer.cancel = this.#options.clock.after(due - this.#now, () => {
      const lateness = this.#now - due;
      peer.lastHeartbeatAt = lateness > STALL_MIN ? this.#now : peer.lastHeartbeatAt + lateness;
      if (lateness > STALL_MIN && peer.state === 'pinged') peer.state = 'heard';
      void this.#check(id, peer);
    });
  }
  async #check(id: string, peer: Peer): Promise<void> {
    const { ping, isHostResponsive, onSilent, onLost } = this.#options;
    const { grace, lastHeartbeatAt, state } = peer;
    const silence = this.#now - lastHeartbeatAt;
    if (state === 'heard' && silence >= computePingTime(grace)) {
      peer.state = 'pinged';
      ping(id);
    } else if (state === 'silent' || (state === 'pinged' && silence >= grace)) {
      const isHostGone = !(await isHostResponsive(id));
      if (this.#peers.get(id) !== peer) return;
      if (peer.state === 'heard') return this.#schedule(id, peer);
      if (isHostGone || silence > PEER_SILENCE_MAX) {
        this.#peers.delete(id);
        return onLost(id, { isHostGone });
      }
      peer.state = 'silent';
      if (state === 'silent') ping(id);
      else onSilent(id);
    }
    // A callback may have ended the connection.
    if (this.#peers.get(id) === peer) this.#schedule(id, peer);
  }
}

const computePingTime = (grace: Millis): Millis => Math.max(grace / 2, grace - PING_LEAD_TIME);
