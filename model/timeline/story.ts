/**
 * Groups timeline entries into items for display: a deploy with its steps is one item, repeats of an entry are one
 * item, and a failure includes its last log lines.
 */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import type { EntryType, TimelineEntry } from './types.js';

export interface Item {
  /**
   * Includes the `repeats` and `last_time` of all entries that are folded into it, and the latest `log_lines` of a
   * failure.
   */
  entry: TimelineEntry;
  /** For a deploy: its changes to services, their failures during the deploy, and its result. */
  parts: Item[];
}

const REPEATING: ReadonlySet<string> = new Set<EntryType>([
  'task.failed',
  'task.killed',
  'task.oom_killed',
  'task.visited',
  'job.started',
  'job.completed',
]);
/** After a longer gap, the same failure starts a new item. */
const PAUSE_MAX: Millis = HOUR;

export class Story {
  readonly items: Item[] = [];
  /** The deploys that have not finished, by stack. */
  readonly #deploys = new Map<string, Item>();
  /** The items that may still get repeats: by service, then by a key of the fields that must be equal. */
  readonly #repeating = new Map<string, Map<string, Item>>();
  /** The latest failure of each service. */
  readonly #failures = new Map<string, Item>();

  /** Entries must be added in the order of their keys. */
  add(entry: TimelineEntry): void {
    const { type, service, stack, subject, log_lines } = entry;
    const failure = this.#failures.get(service);
    if (type === 'task.last_lines' && failure) {
      failure.entry = { ...failure.entry, log_lines };
    } else if (REPEATING.has(type)) {
      const item = this.#repeat(entry);
      if (type === 'task.failed') this.#failures.set(service, item);
    } else if (type === 'deploy.started') {
      this.#deploys.set(stack, this.#append(entry, undefined));
    } else {
      const deploy = this.#deployOf(entry);
      this.#append(entry, deploy);
      // A repeat count must not span a change, or nobody could tell whether the change has helped.
      if (subject?.kind === 'service') this.#repeating.delete(service);
      if (deploy && subject?.kind === 'stack') this.#end(deploy);
    }
  }

  #repeat(entry: TimelineEntry): Item {
    const { type, service, author, facts, node, time } = entry;
    const open = this.#repeating.get(service) ?? new Map<string, Item>();
    this.#repeating.set(service, open);
    const where = type === 'task.visited' ? entry.subject?.name : '';
    const kind = JSON.stringify([type, author, where, Object.entries(facts).sort()]);
    const item = open.get(kind);
    if (!item || parseTime(time) - parseTime(item.entry.last_time || item.entry.time) > PAUSE_MAX) {
      const first = this.#append(entry, this.#deployOf(entry));
      open.set(kind, first);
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

  #deployOf({ type, stack, service, deploy: number }: TimelineEntry): Item | undefined {
    const deploy = this.#deploys.get(stack);
    if (!deploy) return undefined;
    const isOfItsTasks = (type === 'task.failed' || type === 'job.completed') && servicesOf(deploy).includes(service);
    return isOfItsTasks || deploy.entry.deploy === number ? deploy : undefined;
  }

  #append(entry: TimelineEntry, deploy: Item | undefined): Item {
    // Omit the author if the enclosing deploy already names the same one.
    const item = { entry: entry.author === deploy?.entry.author ? { ...entry, author: '' } : entry, parts: [] };
    (deploy?.parts ?? this.items).push(item);
    return item;
  }

  #end(deploy: Item): void {
    this.#deploys.delete(deploy.entry.stack);
    for (const service of servicesOf(deploy)) this.#repeating.delete(service);
  }
}

const servicesOf = ({ parts }: Item): string[] => parts.map(({ entry }) => entry.service);
