/**
 * Groups the entries of the timeline into items for display: a deploy with its steps is one item, repeats of an entry
 * are one item, and a failure includes its last log lines. An entry's `facts` are its details, `deploy` is the number
 * of the deploy that it belongs to, and `repeats` counts later, equal entries.
 */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import type { EntryType, TimelineEntry } from './types.js';

export interface TimelineItem {
  /**
   * Includes the `repeats` and `last_time` of all entries that are folded into it, and the latest `log_lines` of a
   * failure.
   */
  entry: TimelineEntry;
  /** For a deploy: its changes to services, their failures during the deploy, and its result. */
  parts: TimelineItem[];
}

/** `task.visited` means that a user has worked in a task's container, as with exec. */
const REPEATING_TYPES: ReadonlySet<string> = new Set<EntryType>([
  'task.failed',
  'task.killed',
  'task.oom_killed',
  'task.visited',
  'job.started',
  'job.completed',
]);
/** After a longer gap, the same failure starts a new item. */
const REPEAT_GAP_MAX: Millis = HOUR;

export class TimelineGrouper {
  readonly items: TimelineItem[] = [];
  /** The deploys that have not finished, by stack. */
  readonly #openDeploys = new Map<string, TimelineItem>();
  /** The items that may still get repeats: by service, then by a key of the fields that must be equal. */
  readonly #repeating = new Map<string, Map<string, TimelineItem>>();
  /** The latest failure of each service. */
  readonly #lastFailures = new Map<string, TimelineItem>();

  /** Entries must be added in the order in which they happened. */
  add(entry: TimelineEntry): void {
    const { type, service, stack, subject, log_lines } = entry;
    const failure = this.#lastFailures.get(service);
    if (type === 'task.last_lines' && failure) {
      failure.entry = { ...failure.entry, log_lines };
    } else if (REPEATING_TYPES.has(type)) {
      const item = this.#addRepeatable(entry);
      if (type === 'task.failed') this.#lastFailures.set(service, item);
    } else if (type === 'deploy.started') {
      this.#openDeploys.set(stack, this.#append(entry, undefined));
    } else {
      const deploy = this.#findDeploy(entry);
      this.#append(entry, deploy);
      // A repeat count must not span a change, or nobody could tell whether the change has helped.
      if (subject?.kind === 'service') this.#repeating.delete(service);
      if (deploy && subject?.kind === 'stack') this.#closeDeploy(deploy);
    }
  }

  #addRepeatable(entry: TimelineEntry): TimelineItem {
    const { type, service, author, facts, node, time } = entry;
    const openItems = this.#repeating.getOrInsertComputed(service, () => new Map());
    const taskName = type === 'task.visited' ? entry.subject?.name : '';
    const repeatKey = JSON.stringify([type, author, taskName, Object.entries(facts).sort()]);
    const item = openItems.get(repeatKey);
    if (!item || parseTime(time) - parseTime(item.entry.last_time || item.entry.time) > REPEAT_GAP_MAX) {
      const first = this.#append(entry, this.#findDeploy(entry));
      openItems.set(repeatKey, first);
      return first;
    }
    item.entry = {
      ...item.entry,
      node: item.entry.node === node ? node : '',
      repeats: item.entry.repeats + entry.repeats + 1,
      last_time: entry.last_time || time,
    };
    return item;
  }

  #findDeploy({ type, stack, service, deploy: number }: TimelineEntry): TimelineItem | undefined {
    const deploy = this.#openDeploys.get(stack);
    if (!deploy) return undefined;
    const isTaskOfDeploy =
      (type === 'task.failed' || type === 'job.completed') && listItemServices(deploy).includes(service);
    return isTaskOfDeploy || deploy.entry.deploy === number ? deploy : undefined;
  }

  #append(entry: TimelineEntry, deploy: TimelineItem | undefined): TimelineItem {
    // Omit the author if the enclosing deploy already names the same one.
    const item = { entry: entry.author === deploy?.entry.author ? { ...entry, author: '' } : entry, parts: [] };
    (deploy?.parts ?? this.items).push(item);
    return item;
  }

  #closeDeploy(deploy: TimelineItem): void {
    this.#openDeploys.delete(deploy.entry.stack);
    for (const service of listItemServices(deploy)) this.#repeating.delete(service);
  }
}

const listItemServices = ({ parts }: TimelineItem): string[] => parts.map(({ entry }) => entry.service);
