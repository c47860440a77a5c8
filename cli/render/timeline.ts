/**
 * Renders the timeline (the swarm's event history and audit log) as text: a heading for each day, and a line for each
 * item, with its details below.
 */
import { parseTime, rfc3339, type Millis } from '../../lib/clock.js';
import { plural } from '../../lib/format.js';
import type { Zone } from '../../lib/time-zone.js';
import { briefly } from '../../model/timeline/briefly.js';
import { sentenceOf, toneOf, type Tone } from '../../model/timeline/sentences.js';
import type { Item } from '../../model/timeline/story.js';
import { tellingLines } from '../../model/timeline/telling-lines.js';
import type { TimelineEntry } from '../../model/timeline/types.js';
import { describeDifference } from '../../model/words/differences.js';
import { ellipsis } from '../../lib/human.js';
import { onOneLine } from './visible.js';

export interface TimelineStyle {
  zone: Zone;
  details: boolean;
  hasColours: boolean;
}

const DIFFERENCES_MAX = 6;
const LOG_LINES_MAX = 5;
const LINE_WIDTH = 160;

/** The signs carry the same information as the colours, for files and for users who cannot see colours. */
const MARKS: Record<Tone, string> = { bad: '!', good: '+', plain: ' ' };
/** SGR codes (Select Graphic Rendition, ECMA-48). */
const COLOURS = { bad: 31, good: 32, heading: 1, faint: 2, plain: undefined };
const MARGIN = ' '.repeat('00:00:00 ! '.length);

const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];

/** Returns "2026-01-31 22:00:00". */
export const localTime = (at: Millis, zone: Zone): string =>
  rfc3339(at + zone(at))
    .slice(0, '2026-01-31T22:00:00'.length)
    .replace('T', ' ');

/**
 * Remembers the last day's heading, so that items can be rendered one at a time. All user-provided text in the output
 * is escaped.
 */
export class TimelineText {
  readonly #style: TimelineStyle;
  #heading = '';

  constructor(style: TimelineStyle) {
    this.#style = style;
  }

  of(item: Item): string {
    const heading = this.#headingOf(parseTime(item.entry.time));
    const isFirst = this.#heading === '';
    const above = heading === this.#heading ? [] : [...(isFirst ? [] : ['']), this.#paint('heading', heading)];
    this.#heading = heading;
    const lines = [...above, ...this.#lines(item.entry, undefined)];
    for (const { entry } of item.parts) lines.push(...this.#lines(entry, item.entry));
    return lines.map((line) => `${line}\n`).join('');
  }

  #headingOf(at: Millis): string {
    const { zone } = this.#style;
    const [date] = localTime(at, zone).split(' ');
    const offset = rfc3339(Math.abs(zone(at))).slice(11, 16);
    const name = zone(at) === 0 ? 'UTC' : `UTC${zone(at) < 0 ? '-' : '+'}${offset}`;
    return `${WEEKDAYS[new Date(at + zone(at)).getUTCDay()]}, ${date} (${name})`;
  }

  #lines(entry: TimelineEntry, deploy: TimelineEntry | undefined): string[] {
    const { type, time, last_time, subject, facts } = entry;
    const [tone, indent] = [toneOf(entry), deploy ? '  ' : ''];
    const [day, clock = ''] = this.#dayAndClock(time);
    const asides = [
      deploy && day !== this.#dayAndClock(deploy.time)[0] && `on ${day}`,
      !deploy && entry.deploy > 0 && subject?.kind !== 'stack' && `in deploy ${entry.deploy} of ${entry.stack}`,
      type === 'cluster.outage' && this.#span(facts['from'] ?? time, facts['to'] ?? time),
      last_time !== '' && this.#until(time, last_time),
      this.#style.details && subject?.kind === 'task' && subject.id !== '' && `task ${subject.id}`,
    ].filter(Boolean);
    const sentence = this.#paint(tone, `${MARKS[tone]} ${indent}${sentenceOf(entry)}`);
    const aside = asides.length > 0 ? ` ${this.#paint('faint', `(${asides.join(', ')})`)}` : '';
    const below = [
      ...this.#differences(entry).map((line) => this.#paint('plain', line)),
      ...(this.#style.details ? (facts['text']?.split('\n') ?? []) : []).map((line) => this.#paint('plain', line)),
      ...this.#logLines(entry).map((line) => this.#paint('faint', line)),
    ];
    return [
      `${this.#paint('faint', clock)} ${sentence}${aside}`,
      ...below.map((line) => `${MARGIN}${indent}  ${line}`),
    ];
  }

  #dayAndClock(time: string): string[] {
    return localTime(parseTime(time), this.#style.zone).split(' ');
  }

  #span(from: string, to: string): string {
    const [first, last] = [this.#dayAndClock(from), this.#dayAndClock(to)];
    const skipped = first[0] === last[0] ? 1 : 0;
    return `from ${first.slice(skipped).join(' ')} to ${last.slice(skipped).join(' ')}`;
  }

  #until(from: string, to: string): string {
    const [[firstDay, firstClock], [day, clock]] = [this.#dayAndClock(from), this.#dayAndClock(to)];
    if (day !== firstDay) return `until ${day} ${clock}`;
    return clock === firstClock ? '' : `until ${clock}`;
  }

  #differences({ type, differences, facts }: TimelineEntry): string[] {
    const { details } = this.#style;
    const isNew = type.endsWith('.created');
    if (isNew && !details) return [];
    const shown = details ? differences : differences.slice(0, DIFFERENCES_MAX);
    const lines = shown.map(({ key, old = null, new: next = null }) => {
      if (isNew) return `${key}: ${next ?? ''}`;
      const difference = { key, old, new: next };
      return describeDifference(details ? difference : briefly(difference));
    });
    const more = differences.length - shown.length + Number(facts['more_differences'] ?? 0);
    return more > 0 ? [...lines, `and ${more} more${details ? ', which were not kept' : ' (--details)'}`] : lines;
  }

  #logLines({ log_lines: all }: TimelineEntry): string[] {
    const { details } = this.#style;
    const { from, to } = tellingLines(all, details ? all.length : LOG_LINES_MAX);
    const shown = all.slice(from, to).map((line) => (details ? line : ellipsis(line, LINE_WIDTH)));
    const lines = shown.map((line) => `| ${line.replaceAll('\t', '    ')}`.trimEnd());
    const more = (count: number, where: string): string[] =>
      count > 0 ? [`${count} ${where} ${plural(count, 'line')} (--details)`] : [];
    return [...more(from, 'earlier'), ...lines, ...more(all.length - to, 'later')];
  }

  #paint(role: keyof typeof COLOURS, text: string): string {
    const colour = this.#style.hasColours ? COLOURS[role] : undefined;
    return colour === undefined ? onOneLine(text) : `\x1b[${colour}m${onOneLine(text)}\x1b[0m`;
  }
}

/** Returns an entry as `--format` shows it. */
export const timelineRow = (entry: TimelineEntry): object => ({
  Key: entry.key,
  Time: entry.time,
  Type: entry.type,
  Text: sentenceOf(entry),
  Subject: { Kind: entry.subject?.kind ?? '', ID: entry.subject?.id ?? '', Name: entry.subject?.name ?? '' },
  Stack: entry.stack,
  Service: entry.service,
  Node: entry.node,
  Author: entry.author,
  Deploy: entry.deploy,
  Revision: entry.revision,
  Differences: entry.differences.map(({ key, old = null, new: next = null }) => ({ Key: key, Old: old, New: next })),
  Facts: entry.facts,
  LogLines: entry.log_lines,
  Count: entry.repeats + 1,
  LastTime: entry.last_time || entry.time,
});
