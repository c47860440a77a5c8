import { rfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { NO_MESSAGE, nodeReason, type NodeMessage } from '../../../model/reasons.js';
import type { Farewell } from '../../../proto/gen/swarm/v1/Farewell.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import type { Arrival } from '../sessions/sessions.js';
import { Absences, type AbsencesOptions, type Excuse } from './absences.js';
import { Clones } from './clones.js';
import { Refusals } from './refusals.js';
import type { StatusWriter } from './status-writer.js';

/** Stored, so that the next leader waits for the node too, if the leader itself restarts. */
const RESTARTING: NodeMessage = { message: 'its daemon restarts', reason_code: 'restarting' };
const BUSY: NodeMessage = { message: 'busy: its host answers, but its daemon is late', reason_code: 'busy' };
const UNREACHABLE: NodeMessage = { message: 'unreachable, but it keeps its tasks', reason_code: 'unreachable' };
const NO_HEARTBEAT: NodeMessage = { message: 'heartbeat failure', reason_code: 'no_heartbeat' };
const farewell = (why: string): NodeMessage => ({ message: why, reason_code: 'farewell' });
const refusal = ({ message }: Error): NodeMessage => ({ message: `refused: ${message}`, reason_code: 'refused' });
const copiedTo = (addr: string): NodeMessage => ({
  message: `not alone: another machine, at ${addr}, also runs as this node, and is refused: run "swarm leave" there, then join it again`,
  reason_code: 'copied',
});

export interface PresenceOptions extends LoopOptions, Pick<AbsencesOptions, 'delay' | 'sessions' | 'onSearchOver'> {
  writer: StatusWriter;
  /** Returns how long a manager has been silent in raft, and 0 for other nodes. */
  silenceOf: (nodeId: string) => Millis;
  hasSession: (nodeId: string) => boolean;
  /** Ends the node's session, if it has one. */
  endSession: (nodeId: string, error: SwarmError) => void;
}

/**
 * Knows which nodes are present, for one term of the leader: decides when one is down or refused, and what `node ls`
 * shows about the others.
 */
export class Presence {
  readonly #options: PresenceOptions;
  readonly #absences: Absences;
  readonly #refusals: Refusals;
  readonly #clones: Clones;
  /** What nodes have said before the end of their last session. */
  readonly #farewells = new Map<string, Farewell>();
  #isStopped = false;

  constructor(options: PresenceOptions) {
    const { store, clock } = options;
    this.#options = options;
    this.#refusals = new Refusals(clock);
    this.#clones = new Clones({ clock, onCopy: (nodeId, addr) => this.#noteCopy(nodeId, addr) });
    this.#absences = new Absences({
      ...options,
      view: store.view,
      onUnreachable: (nodeId) => this.#noteOf(nodeId, UNREACHABLE),
      onDown: (nodeId) => this.#giveUp(nodeId),
    });
  }

  /** This manager begins to lead, and has heard from no node yet. The last leader may have been silent for a while. */
  start(): void {
    this.#clones.begin();
    for (const { id, status } of this.#options.store.view.nodes.values()) {
      const excuse = nodeReason(status) === 'restarting' ? 'returns' : 'none';
      if (status.state !== 'down') this.#absences.lostManager(id, excuse, this.#options.silenceOf(id));
    }
  }
  stop(): void {
    this.#isStopped = true;
    this.#absences.clear();
    this.#clones.begin();
  }
  /** See Absences.searching. */
  get searching(): ReadonlyMap<string, unknown> {
    return this.#absences.searching;
  }

  /** Throws NODE_COPIED, or the error for which the node was recently refused. */
  checkMayCome(node: Arrival, lastAddr: string): void {
    this.#refusals.checkMayCome(node.id);
    this.#clones.checkMayCome(node, lastAddr);
  }
  /** The node has a session. */
  came(nodeId: string): void {
    this.#clones.came(nodeId);
    this.#farewells.delete(nodeId);
    this.#absences.arrived(nodeId);
  }
  /** The node's session has ended. */
  left(nodeId: string, { wasSilent }: { wasSilent: boolean }): void {
    this.#clones.left(nodeId);
    if (this.#isExpected(nodeId))
      this.#absences.left(nodeId, this.#excuseOf(nodeId), wasSilent ? this.#absences.grace : 0);
  }
  /** The node has to find another manager. `silentFor`: how long its last one was silent. */
  lostManager(nodeId: string, silentFor: Millis): void {
    this.#clones.left(nodeId);
    if (this.#isExpected(nodeId)) this.#absences.lostManager(nodeId, this.#excuseOf(nodeId), silentFor);
  }
  /** The node was removed. */
  forget(nodeId: string): void {
    this.#refusals.forget(nodeId);
    this.#clones.forget(nodeId);
    this.#farewells.delete(nodeId);
    this.#absences.forget(nodeId);
  }

  /** The node has sent something impossible. It must have no session. */
  refuse(nodeId: string, error: SwarmError): void {
    this.#refusals.refuse(nodeId, error);
    this.#absences.forget(nodeId);
    this.#storeDown(nodeId, refusal(error));
  }
  noteFarewell(nodeId: string, said: Farewell): void {
    this.#farewells.set(nodeId, said);
    if (said.leaves) this.#storeDown(nodeId, farewell(said.why), { has_left: true });
    else if (said.returns) this.#noteOf(nodeId, RESTARTING);
  }
  noteBusy(nodeId: string, isBusy: boolean): void {
    this.#options.log[isBusy ? 'warn' : 'info']({ node: nodeId }, isBusy ? BUSY.message : 'the node keeps up again');
    this.#noteOf(nodeId, isBusy ? BUSY : NO_MESSAGE);
  }

  #isExpected(nodeId: string): boolean {
    const node = this.#options.store.view.nodes.get(nodeId);
    return node !== undefined && !(node.status.has_left && this.#farewells.get(nodeId)?.leaves);
  }
  #excuseOf(nodeId: string): Excuse {
    const said = this.#farewells.get(nodeId);
    if (!said) return 'none';
    return said.returns ? 'returns' : 'stays away';
  }

  /** Stores that another machine, at `addr`, also runs as the node. Undefined: it no longer does. */
  #noteCopy(nodeId: string, addr: string | undefined): void {
    const note = addr === undefined ? NO_MESSAGE : copiedTo(addr);
    const stored = this.#options.store.view.nodes.get(nodeId)?.status ?? NO_MESSAGE;
    // A message that was stored since, such as why the node is down, stays.
    if (addr === undefined ? nodeReason(stored) !== 'copied' : stored.message === note.message) return;
    this.#options.log.warn({ node: nodeId }, note.message || 'the copy of the node is gone');
    this.#noteOf(nodeId, note);
  }
  /** Stores a message that `node ls` shows. The node's state does not change: it keeps its tasks and gets new ones. */
  #noteOf(nodeId: string, note: NodeMessage): void {
    const { writer, log, endSession, onFatal } = this.#options;
    writer.node(nodeId, { status: note }).catch((error: unknown) => {
      if (!(error instanceof SwarmError)) return onFatal(error);
      log.warn({ node: nodeId, err: error }, 'cannot store the notice about a node');
      // Otherwise the old notice would stay; the next hello clears it.
      if (note === NO_MESSAGE) endSession(nodeId, error);
    });
  }

  #giveUp(nodeId: string): void {
    const refused = this.#refusals.of(nodeId);
    if (refused) return this.#storeDown(nodeId, refusal(refused));
    this.#options.log.warn({ node: nodeId }, 'node is down: no heartbeat');
    const said = this.#farewells.get(nodeId);
    this.#storeDown(nodeId, said ? farewell(said.why) : NO_HEARTBEAT);
  }
  #storeDown(nodeId: string, why: NodeMessage, more: { has_left?: true } = {}): void {
    const { writer, clock, log, hasSession, onFatal } = this.#options;
    const status = { state: 'down', ...why, down_since: rfc3339(clock.now()), ...more } as const;
    writer.node(nodeId, { status }).catch((error: unknown) => {
      if (!(error instanceof SwarmError)) return onFatal(error);
      log.warn({ node: nodeId, err: error }, 'node not yet stored as down');
      if (!this.#isStopped && !hasSession(nodeId)) this.#absences.retry(nodeId);
    });
  }
}
