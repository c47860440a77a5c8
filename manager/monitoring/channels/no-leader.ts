/**
 * Sends an alert when the cluster has no leader. All other alerts are sent by the leader, but this class runs on every
 * manager. It reads the alert channels (destinations, such as a webhook) from the manager's own copy of the cluster
 * store.
 *
 * Managers take turns, and ask each other which channels they have notified. Managers that cannot reach each other both
 * send: a duplicate is better than a lost alert. A `Notice` is an alert message, and the "all-clear" is the notice that
 * the outage is over.
 */
import { once } from 'node:events';
import { formatRfc3339, sleep, type Cancel, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { capitalize } from '../../../lib/human.js';
import { describeOutage } from '../../../model/health/outage.js';
import { getNodeName } from '../../../model/node/name.js';
import { findPlannedLeaderOutageEnd } from '../../../model/node/reboot.js';
import { makeNotice } from '../../../proto/alert-objects.js';
import type { GetOutageResponse } from '../../../proto/gen/swarm/v1/GetOutageResponse.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import { toChannelMessage } from './messages.js';
import { ChannelBackoff, PERIODIC_INTERVAL_MS } from './channel-backoff.js';
import { acceptsAlerts } from './queue.js';
import type { ChannelSender } from './types.js';

const ALERT_DELAY_MS = 60_000;
/**
 * The delay between the turns of two managers. It is as long as one attempt to send may take, so that the previous
 * manager has finished its first attempt.
 */
const STAGGER_MS = 15_000;
const STORE_RETRY_MS = 5_000;

export interface NoLeaderOptions extends LoopOptions {
  send: ChannelSender;
  /** The raft group of the managers. */
  group: {
    status(): { id: string; membership: { members: readonly string[] } };
    /**
     * Calls `listener` with the current leader at once, and again at each change. Undefined means that there is no
     * leader.
     */
    onLeader(listener: (leader: string | undefined) => void): Cancel;
  };
  /** Asks another manager for its view of the outage. Returns undefined if it does not answer. */
  queryManager: (nodeId: string) => Promise<GetOutageResponse | undefined>;
}

interface Outage {
  since: Millis;
  ended: AbortController;
  /** Ids of the channels that have the message, or are being sent it. */
  notifiedIds: Set<string>;
}

export class NoLeaderAlerter {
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
        this.#outage?.ended.abort();
        this.#outage = undefined;
      } else if (!this.#outage) {
        this.#outage = { since: clock.now(), ended: new AbortController(), notifiedIds: new Set() };
        this.#report(this.#outage).catch(onFatal);
      }
    });
  }

  stop(): void {
    this.#unwatch?.();
    this.#stopping.abort();
    this.#outage?.ended.abort();
  }

  /** The response to other managers' `GetOutage` calls. */
  get state(): GetOutageResponse {
    return { has_leader: !this.#outage, told_channel_ids: [...(this.#outage?.notifiedIds ?? [])] };
  }

  async #report(outage: Outage): Promise<void> {
    const { store, group } = this.#options;
    const { signal } = outage.ended;
    /** A planned reboot of managers postpones the alert until its announced end. */
    const plannedDowntime = (findPlannedLeaderOutageEnd(store.view) ?? 0) - outage.since;
    if (!(await this.#sleep(Math.max(ALERT_DELAY_MS, plannedDowntime), signal))) return;
    const { id: self, membership } = group.status();
    const rank = [...membership.members].sort().indexOf(self);
    const channels = [...store.view.alertChannels.values()].filter(acceptsAlerts);
    if (rank < 0 || channels.length === 0 || !(await this.#sleep(rank * STAGGER_MS, signal))) return;
    const others = membership.members.filter((id) => id !== self);
    const responses = await Promise.all(others.map(this.#options.queryManager));
    const notice = this.#buildNotice(
      outage,
      others.filter((_, index) => !responses[index]),
    );
    await Promise.all(channels.map((channel) => this.#notifyChannel(channel, notice, outage, others)));
    if (outage.notifiedIds.size === 0) return;
    if (!signal.aborted) await once(signal, 'abort');
    await this.#storeAllClear(notice, outage);
  }

  /**
   * Sends the alert to one channel, and retries failures. Kinds of channel that need an alert repeated get it
   * periodically. Returns when the channel needs nothing more from this manager, or the outage is over.
   */
  async #notifyChannel(
    { id, spec }: AlertChannel,
    notice: Notice,
    outage: Outage,
    others: readonly string[],
  ): Promise<void> {
    const { store, send, queryManager, random, log } = this.#options;
    const { notifiedIds, ended } = outage;
    const backoff = new ChannelBackoff(spec, random);
    for (let delay = 0; await this.#sleep(delay, ended.signal);) {
      const isRepeat = notifiedIds.has(id);
      const responses = isRepeat ? [] : await Promise.all(others.map(queryManager));
      delay = PERIODIC_INTERVAL_MS;
      // If another manager has a leader, only this manager is cut off, and that leader sends an alert about it.
      if (ended.signal.aborted || responses.some((response) => response?.has_leader)) continue;
      if (responses.some((response) => response?.told_channel_ids.includes(id)))
        return log.info({ channel: spec.name }, 'another manager has sent the alert that there is no leader');
      notifiedIds.add(id);
      // An attempt is finished even if the outage ends, so that it is known whether an all-clear is due.
      const outcome = await send(spec, toChannelMessage(store.view, notice), this.#stopping.signal);
      if (outcome.result === 'sent') {
        if (CHANNEL_KINDS[spec.kind].periodic === 'repeat') continue;
        return;
      }
      if (!isRepeat) notifiedIds.delete(id);
      log.warn({ channel: spec.name, reason: outcome.why }, 'cannot send the alert that there is no leader');
      if (outcome.result !== 'failed') return;
      delay = backoff.nextDelay(outcome);
    }
  }

  #buildNotice({ since }: Outage, unreachableIds: readonly string[]): Notice {
    const { store, group } = this.#options;
    const getNameOrId = (id: string): string => {
      const node = store.view.nodes.get(id);
      return node ? getNodeName(node) : id;
    };
    const self = getNameOrId(group.status().id);
    const id = `no-leader-${store.view.index}`; // the same on managers that have the same state
    const text = [
      `The manager ${self} has had no leader since ${formatRfc3339(since).slice(11, 19)} UTC.`,
      ...(unreachableIds.length > 0
        ? [`It gets no answer from ${unreachableIds.map(getNameOrId).sort().join(', ')}.`]
        : []),
      'Without a leader, containers keep running, but no task is replaced and nothing can be changed.',
      `Run "swarm node ls" on ${self} to see what to do.`,
    ].join(' ');
    const fields = { rule: 'no_leader', severity: 'critical', since: formatRfc3339(since) } as const;
    return makeNotice({ ...fields, id, incident_id: id, kind: 'firing', title: 'The swarm has no leader', text });
  }

  /** The new leader delivers the all-clear like any other notice. */
  async #storeAllClear(notice: Notice, { since, notifiedIds }: Outage): Promise<void> {
    const { store, clock } = this.#options;
    const minutes = Math.round((clock.now() - since) / 60_000);
    // Waits for the new leader to record the outage, which may have begun before this manager was started.
    await this.#sleep(STORE_RETRY_MS, this.#stopping.signal);
    const outage = store.view.cluster()?.last_outage;
    const durationText =
      outage && outage.to > notice.since ? `. ${capitalize(describeOutage(outage))}` : `, after about ${minutes} min`;
    const object = makeNotice({
      ...notice,
      id: `${notice.id}-over`,
      kind: 'resolved',
      title: `Over: ${notice.title}`,
      text: `The swarm has a leader again${durationText}.`,
      channel_ids: [...notifiedIds],
    });
    for (let delay = 0; await this.#sleep(delay, this.#stopping.signal); delay = STORE_RETRY_MS) {
      try {
        return await store.update((view) => {
          const stored = view.notices.get(object.id); // another manager may have stored it
          if (!stored) return [{ action: 'create', kind: 'notice', object }];
          const channel_ids = [...new Set([...stored.channel_ids, ...notifiedIds])];
          return [{ action: 'update', kind: 'notice', object: { ...stored, channel_ids } }];
        });
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
      }
    }
  }

  /** Returns false as soon as `signal` is aborted. */
  #sleep(ms: Millis, signal: AbortSignal): Promise<boolean> {
    return sleep(this.#options.clock, ms, signal).then(
      () => true,
      () => false,
    );
  }
}
