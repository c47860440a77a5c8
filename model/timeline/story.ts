/** Arranges entries for people: a deploy is one item, repeats are one item, and a failure has its last lines. */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import type { EntryType, TimelineEntry } from './types.js';

export interface Item {
  /** With `repeats` and `last_time` of all that are folded into it, and the latest `log_lines` of a failure. */
  entry: TimelineEntry;
  /** Of a deploy: what it did to its services, their failures meanwhile, and its end. */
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
/** After a longer pause, the same failure is news again. */
const PAUSE_MAX: Millis = HOUR;

export class Story {
  readonly items: Item[] = [];
  /** The deploys that have not ended, by stack. */
  readonly #deploys = new Map<string, Item>();
  /** The items that may still repeat: by service, then by what must be equal. */
  readonly #repeating = new Map<string, Map<string, Item>>();
  /** The latest failure of each service. */
  readonly #failures = new Map<string, Item>();

  /** Takes the entries in the order of their keys. */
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
      // A count must not reach across a change, or nobody could tell whether the change has helped.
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
    // The deploy names the author once.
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
