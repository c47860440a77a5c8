/**
 * Alerts the channels that the cluster has no leader, which the leader's loops cannot do. Runs on every manager, with
 * the channels in its local store. Managers take turns, and ask each other which channels they have notified. Managers
 * that cannot reach each other both send: a duplicate is better than a lost alert.
 */
import { once } from 'node:events';
import { rfc3339, sleep, type Cancel, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { capital } from '../../../lib/human.js';
import { OUTAGES_LEVEL } from '../../../model/features/table.js';
import { outageText } from '../../../model/health/outage.js';
import { nodeName } from '../../../model/node/name.js';
import { leaderlessUntil } from '../../../model/node/reboot.js';
import { makeNotice } from '../../../proto/alert-objects.js';
import type { GetOutageResponse } from '../../../proto/gen/swarm/v1/GetOutageResponse.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { KINDS } from './kinds/table.js';
import { messageOfNotice } from './messages.js';
import { Pace, REGULAR_MS } from './pace.js';
import { takesMessages } from './queue.js';
import type { Send } from './types.js';

const WAIT_MS = 60_000;
/**
 * The delay between managers. It is as long as one attempt may take, so that the previous manager has finished its
 * first.
 */
const TURN_MS = 15_000;
const STORE_AGAIN_MS = 5_000;

export interface NoLeaderOptions extends LoopOptions {
  send: Send;
  group: {
    status(): { id: string; membership: { members: readonly string[] } };
    /** Calls `listener` at once too. */
    onLeader(listener: (leader: string | undefined) => void): Cancel;
  };
  /** Asks another manager for its view of the outage. Returns undefined if it does not answer. */
  ask: (nodeId: string) => Promise<GetOutageResponse | undefined>;
}

interface Outage {
  since: Millis;
  over: AbortController;
  /** Ids of the channels that have the message, or are being sent it. */
  told: Set<string>;
}

export class NoLeaderAlert {
  readonly #options: NoLeaderOptions;
  readonly #stopping = new AbortController();
  #outage: Outage | undefined;
  #unwatch: Cancel | undefined;

  constructor(options: NoLeaderOptions) {
    this.#options = options;
  }

  start(): void {
    const { group, clock, onFatal } = this.#options;
    this.#unwatch = group.onLeader((leader) => {
      if (leader !== undefined) {
        this.#outage?.over.abort();
        this.#outage = undefined;
      } else if (!this.#outage) {
        this.#outage = { since: clock.now(), over: new AbortController(), told: new Set() };
        this.#report(this.#outage).catch(onFatal);
      }
    });
  }

  stop(): void {
    this.#unwatch?.();
    this.#stopping.abort();
    this.#outage?.over.abort();
  }

  /** The response to other managers' `GetOutage` calls. */
  get state(): GetOutageResponse {
    return { has_leader: !this.#outage, told_channel_ids: [...(this.#outage?.told ?? [])] };
  }

  async #report(outage: Outage): Promise<void> {
    const { store, group } = this.#options;
    const { signal } = outage.over;
    const planned = (leaderlessUntil(store.view) ?? 0) - outage.since;
    if (!(await this.#waits(Math.max(WAIT_MS, planned), signal))) return;
    const { id: self, membership } = group.status();
    const rank = [...membership.members].sort().indexOf(self);
    const channels = [...store.view.alertChannels.values()].filter(takesMessages);
    if (rank < 0 || channels.length === 0 || !(await this.#waits(rank * TURN_MS, signal))) return;
    const others = membership.members.filter((id) => id !== self);
    const answers = await Promise.all(others.map(this.#options.ask));
    const notice = this.#notice(
      outage,
      others.filter((_, at) => !answers[at]),
    );
    await Promise.all(channels.map((channel) => this.#tell(channel, notice, outage, others)));
    if (outage.told.size === 0) return;
    if (!signal.aborted) await once(signal, 'abort');
    await this.#storeAllClear(notice, outage);
  }

  /** Returns when the channel needs nothing more from this manager, or the outage is over. */
  async #tell({ id, spec }: AlertChannel, notice: Notice, outage: Outage, others: readonly string[]): Promise<void> {
    const { store, send, ask, random, log } = this.#options;
    const { told, over } = outage;
    const pace = new Pace(spec, random);
    for (let pause = 0; await this.#waits(pause, over.signal);) {
      const isRepeat = told.has(id);
      const answers = isRepeat ? [] : await Promise.all(others.map(ask));
      pause = REGULAR_MS;
      // If another manager has a leader, that leader reports that this manager is cut off.
      if (over.signal.aborted || answers.some((each) => each?.has_leader)) continue;
      if (answers.some((each) => each?.told_channel_ids.includes(id)))
        return log.info({ channel: spec.name }, 'another manager has sent the alert that there is no leader');
      told.add(id);
      // An attempt is finished even if the outage ends, so that it is known whether an all-clear is due.
      const outcome = await send(spec, messageOfNotice(store.view, notice), this.#stopping.signal);
      if (outcome.result === 'sent') {
        if (KINDS[spec.kind].regularly === 'repeat') continue;
        return;
      }
      if (!isRepeat) told.delete(id);
      log.warn({ channel: spec.name, reason: outcome.why }, 'cannot send the alert that there is no leader');
      if (outcome.result !== 'failed') return;
      pause = pace.after(outcome);
    }
  }

  #notice({ since }: Outage, silent: readonly string[]): Notice {
    const { store, group } = this.#options;
    const nameOf = (id: string): string => {
      const node = store.view.nodes.get(id);
      return node ? nodeName(node) : id;
    };
    const self = nameOf(group.status().id);
    const id = `no-leader-${store.view.index}`; // the same on managers that have the same state
    const text = [
      `The manager ${self} has had no leader since ${rfc3339(since).slice(11, 19)} UTC.`,
      ...(silent.length > 0 ? [`It gets no answer from ${silent.map(nameOf).sort().join(', ')}.`] : []),
      'Without a leader, containers keep running, but no task is replaced and nothing can be changed.',
      `Run "swarm node ls" on ${self} to see what to do.`,
    ].join(' ');
    const about = { rule: 'no_leader', severity: 'critical', since: rfc3339(since) } as const;
    return makeNotice({ ...about, id, incident_id: id, kind: 'firing', title: 'The swarm has no leader', text });
  }

  /** The new leader delivers the all-clear like any other notice. */
  async #storeAllClear(notice: Notice, { since, told }: Outage): Promise<void> {
    const { store, clock } = this.#options;
    const minutes = Math.round((clock.now() - since) / 60_000);
    // Waits for the new leader to record the outage, which may have begun before this manager was started.
    if (clusterLevel(store.view) >= OUTAGES_LEVEL) await this.#waits(STORE_AGAIN_MS, this.#stopping.signal);
    const outage = store.view.cluster()?.last_outage;
    const span =
      outage && outage.to > notice.since ? `. ${capital(outageText(outage))}` : `, after about ${minutes} min`;
    const object = makeNotice({
      ...notice,
      id: `${notice.id}-over`,
      kind: 'resolved',
      title: `Over: ${notice.title}`,
      text: `The swarm has a leader again${span}.`,
      channel_ids: [...told],
    });
    for (let pause = 0; await this.#waits(pause, this.#stopping.signal); pause = STORE_AGAIN_MS) {
      try {
        return await store.update((view) => {
          const stored = view.notices.get(object.id); // another manager may have stored it
          if (!stored) return [{ action: 'create', kind: 'notice', object }];
          const channel_ids = [...new Set([...stored.channel_ids, ...told])];
          return [{ action: 'update', kind: 'notice', object: { ...stored, channel_ids } }];
        });
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
      }
    }
  }

  /** Returns false as soon as `signal` is aborted. */
  #waits(ms: Millis, signal: AbortSignal): Promise<boolean> {
    return sleep(this.#options.clock, ms, signal).then(
      () => true,
      () => false,
    );
  }
}
