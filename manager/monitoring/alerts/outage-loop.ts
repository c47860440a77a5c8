/**
 * After an election, records how long the cluster had no leader, and notifies the alert channels (receivers such as
 * Slack or e-mail) once. The outage's `is_told` is true when no notification is due any more. A notice is a stored
 * alert message, and an all-clear is a notice that a problem has ended.
 *
 * Owns: `Cluster.last_outage`.
 * Watches: the all-clear notices of managers that reported the outage while it lasted.
 * Writes: the cluster, and a notice for the channels that got no such report.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { formatSpan } from '../../../lib/format.js';
import { capitalize } from '../../../lib/human.js';
import { generateId } from '../../../lib/id.js';
import { listActiveSilences } from '../../../model/health/muting.js';
import { computeOutageDuration, describeOutage, OUTAGE_RULE_CODE } from '../../../model/health/outage.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import { findPlannedLeaderOutageEnd } from '../../../model/node/reboot.js';
import { makeNotice } from '../../../proto/alert-objects.js';
import type { Downtime } from '../../../proto/gen/swarm/v1/Downtime.js';
import type { Notice } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { acceptsAlerts } from '../channels/queue.js';
import { CONTACT_SAVE_INTERVAL, type LeaderContactTracker, type LeaderlessPeriod } from './leader-contact.js';

const WORK_QUEUE_KEY = 'cluster';
/**
 * A shorter period without a leader is not an outage. This is longer than an election, and than a restart of the only
 * manager. It also has a margin, because a manager only periodically saves the time of its last contact with a leader,
 * from which the period is measured.
 */
const OUTAGE_MIN: Millis = 20_000;
/** The new leader waits this long before it notifies, so that the other managers can store their all-clears first. */
const NOTIFY_DELAY: Millis = 20_000;

export class OutageLoop extends KeyedLoop<
  LoopOptions & { leaderContact: Pick<LeaderContactTracker, 'getLeaderlessPeriod' | 'clearLeaderlessPeriod'> }
> {
  readonly name = 'outages';
  /**
   * By channel id: when the channel last got the all-clear of a `no_leader` alert. This is kept in memory, since a
   * notice is removed from the cluster store as soon as it is delivered.
   */
  readonly #allClearTimes = new Map<string, string>();
  #leaderSince: Millis = 0;

  override start(): void {
    this.#leaderSince = this.options.clock.monotonic();
    super.start();
  }
  protected enqueueAll(): void {
    for (const notice of this.options.store.view.notices.values()) this.#recordAllClear(notice);
    this.enqueue(WORK_QUEUE_KEY);
  }
  protected readonly watches: StoreEventHandlers = { notice: ({ object }) => this.#recordAllClear(object) };
  #recordAllClear({ rule, channel_ids, created_at }: Notice): void {
    if (rule === 'no_leader') for (const id of channel_ids) this.#allClearTimes.set(id, created_at);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock, leaderContact } = this.options;
    const period = await leaderContact.getLeaderlessPeriod();
    if (period && period.to - period.from >= OUTAGE_MIN) await store.update((view) => planOutageRecord(view, period));
    leaderContact.clearLeaderlessPeriod();
    if (store.view.cluster()?.last_outage?.is_told !== false) return;
    const timeLeft = this.#leaderSince + NOTIFY_DELAY - clock.monotonic();
    if (timeLeft > 0) return this.enqueueAfter(WORK_QUEUE_KEY, timeLeft);
    await store.update((view) => this.#planNotification(view));
  }

  #planNotification(view: StoreView): StoreChange[] {
    const { clock, random } = this.options;
    const outage = view.cluster()?.last_outage;
    if (!outage) return [];
    const isSilenced = listActiveSilences({ view, now: clock.now() }).some(({ scope }) => scope === 'cluster');
    const channel_ids = [...view.alertChannels.values()]
      .filter((channel) => acceptsAlerts(channel) && (this.#allClearTimes.get(channel.id) ?? '') < outage.from)
      .map(({ id }) => id);
    const markNotified = updateLastOutage(view, { ...outage, is_told: true });
    if (
      isSilenced ||
      channel_ids.length === 0 ||
      computeOutageDuration(outage) < computeAlertTimes(view.cluster()).delay
    )
      return markNotified;
    return [
      ...markNotified,
      { action: 'create', kind: 'notice', object: buildOutageNotice(outage, generateId(random), channel_ids) },
    ];
  }
}

/**
 * Returns the change that stores `period` as the last outage. Returns none if it is already stored. An outage that
 * closely follows one that is not reported yet is merged with it. The outage of a planned reboot is stored as already
 * reported.
 */
function planOutageRecord(view: StoreView, period: LeaderlessPeriod): StoreChange[] {
  const last = view.cluster()?.last_outage;
  if (last?.to === formatRfc3339(period.to)) return [];
  const continuesLast = last?.is_told === false && period.from - parseTime(last.to) < 2 * NOTIFY_DELAY;
  const is_told = !continuesLast && period.to <= (findPlannedLeaderOutageEnd(view) ?? 0);
  return updateLastOutage(view, {
    from: continuesLast ? last.from : findLastActivityTime(view, period),
    to: formatRfc3339(period.to),
    is_told,
  });
}

/**
 * Returns the start of the outage. `from` is the last saved contact with a leader, and the real one may be up to
 * CONTACT_SAVE_INTERVAL later. So the start is moved to the last change of an object within that interval: the event
 * history must not show a change during the outage.
 */
function findLastActivityTime({ nodes, services, tasks }: StoreView, { from }: LeaderlessPeriod): string {
  const nextSave = formatRfc3339(from + CONTACT_SAVE_INTERVAL);
  let last = formatRfc3339(from);
  for (const table of [nodes, services, tasks])
    for (const { updated_at } of table.values()) if (updated_at > last && updated_at < nextSave) last = updated_at;
  return last;
}

function updateLastOutage(view: StoreView, last_outage: Downtime): StoreChange[] {
  const cluster = view.cluster();
  return cluster ? [{ action: 'update', kind: 'cluster', object: { ...cluster, last_outage } }] : [];
}

const buildOutageNotice = (outage: Downtime, id: string, channel_ids: string[]): Notice =>
  makeNotice({
    id,
    incident_id: id,
    kind: 'resolved',
    rule: OUTAGE_RULE_CODE,
    severity: 'critical',
    since: outage.from,
    title: `The swarm was down for ${formatSpan(computeOutageDuration(outage))}`,
    text: `${capitalize(describeOutage(outage))}. Containers on hosts that stayed up kept running, but none was replaced.\nUse "swarm timeline --problems" to see what was affected.`,
    channel_ids,
  });
