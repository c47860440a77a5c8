/**
 * Renders the timeline as text: a heading for each day, and a line for each item, with its details below. An item is
 * one entry; the item of a deploy also has `parts`, the entries that belong to it. An entry's `facts` are values that
 * depend on its type, and its `differences` are changed settings. Repeated failures are folded into one entry, with
 * `repeats` and `last_time`.
 */
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { pluralize } from '../../lib/format.js';
import type { TimeZone } from '../../lib/time-zone.js';
import { shortenDifference } from '../../model/timeline/shorten-difference.js';
import { describeEntry, getEntryTone, type EntryTone } from '../../model/timeline/sentences.js';
import type { TimelineItem } from '../../model/timeline/grouping.js';
import { selectCrashLines } from '../../model/timeline/crash-lines.js';
import type { TimelineEntry } from '../../model/timeline/types.js';
import { describeDifference } from '../../model/words/differences.js';
import { truncateToWidth } from '../../lib/human.js';
import { escapeToOneLine } from './escape.js';

export interface TimelineStyle {
  /** Returns the time zone's offset from UTC at an instant. */
  zone: TimeZone;
  details: boolean;
  hasColours: boolean;
}

const DIFFERENCES_MAX = 6;
const LOG_LINES_MAX = 5;
const LINE_WIDTH = 160;

/**
 * Marks an entry as good, bad or neutral news (its "tone"). The signs carry the same information as the colours, for
 * output to files and for users who cannot see colours.
 */
const TONE_SIGNS: Record<EntryTone, string> = { bad: '!', good: '+', plain: ' ' };
/** SGR codes (Select Graphic Rendition, ECMA-48). */
const COLOURS = { bad: 31, good: 32, heading: 1, faint: 2, plain: undefined };
const MARGIN = ' '.repeat('00:00:00 ! '.length);

const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];

/** Returns "2026-01-31 22:00:00". */
export const formatLocalTime = (at: Millis, zone: TimeZone): string =>
  formatRfc3339(at + zone(at))
    .slice(0, '2026-01-31T22:00:00'.length)
    .replace('T', ' ');

/**
 * Remembers the last day's heading, so that items can be rendered one at a time. All user-provided text in the output
 * is escaped.
 */
export class TimelineRenderer {
  readonly #style: TimelineStyle;
  #lastHeading = '';

  constructor(style: TimelineStyle) {
    this.#style = style;
  }

  render(item: TimelineItem): string {
    const heading = this.#formatHeading(parseTime(item.entry.time));
    const isFirst = this.#lastHeading === '';
    const headingLines =
      heading === this.#lastHeading ? [] : [...(isFirst ? [] : ['']), this.#colourize('heading', heading)];
    this.#lastHeading = heading;
    const lines = [...headingLines, ...this.#renderEntry(item.entry, undefined)];
    for (const { entry } of item.parts) lines.push(...this.#renderEntry(entry, item.entry));
    return lines.map((line) => `${line}\n`).join('');
  }

  #formatHeading(at: Millis): string {
    const { zone } = this.#style;
    const [date] = formatLocalTime(at, zone).split(' ');
    const offset = formatRfc3339(Math.abs(zone(at))).slice(11, 16);
    const name = zone(at) === 0 ? 'UTC' : `UTC${zone(at) < 0 ? '-' : '+'}${offset}`;
    return `${WEEKDAYS[new Date(at + zone(at)).getUTCDay()]}, ${date} (${name})`;
  }

  /**
   * `parentDeploy` is the entry under which this one is indented, if any. `entry.deploy` is the number of the deploy
   * that the entry belongs to, or 0.
   */
  #renderEntry(entry: TimelineEntry, parentDeploy: TimelineEntry | undefined): string[] {
    const { type, time, last_time, subject, facts } = entry;
    const [tone, indent] = [getEntryTone(entry), parentDeploy ? '  ' : ''];
    const [day, timeOfDay = ''] = this.#splitDateAndTime(time);
    const annotations = [
      parentDeploy && day !== this.#splitDateAndTime(parentDeploy.time)[0] && `on ${day}`,
      !parentDeploy && entry.deploy > 0 && subject?.kind !== 'stack' && `in deploy ${entry.deploy} of ${entry.stack}`,
      type === 'cluster.outage' && this.#formatTimeRange(facts['from'] ?? time, facts['to'] ?? time),
      last_time !== '' && this.#formatRepeatedUntil(time, last_time),
      this.#style.details && subject?.kind === 'task' && subject.id !== '' && `task ${subject.id}`,
    ].filter(Boolean);
    const sentence = this.#colourize(tone, `${TONE_SIGNS[tone]} ${indent}${describeEntry(entry)}`);
    const annotation = annotations.length > 0 ? ` ${this.#colourize('faint', `(${annotations.join(', ')})`)}` : '';
    const detailLines = [
      ...this.#renderDifferences(entry).map((line) => this.#colourize('plain', line)),
      ...(this.#style.details ? (facts['text']?.split('\n') ?? []) : []).map((line) => this.#colourize('plain', line)),
      ...this.#renderLogLines(entry).map((line) => this.#colourize('faint', line)),
    ];
    return [
      `${this.#colourize('faint', timeOfDay)} ${sentence}${annotation}`,
      ...detailLines.map((line) => `${MARGIN}${indent}  ${line}`),
    ];
  }

  #splitDateAndTime(time: string): string[] {
    return formatLocalTime(parseTime(time), this.#style.zone).split(' ');
  }

  #formatTimeRange(from: string, to: string): string {
    const [first, last] = [this.#splitDateAndTime(from), this.#splitDateAndTime(to)];
    const skipped = first[0] === last[0] ? 1 : 0;
    return `from ${first.slice(skipped).join(' ')} to ${last.slice(skipped).join(' ')}`;
  }

  #formatRepeatedUntil(from: string, to: string): string {
    const [[firstDay, firstTimeOfDay], [day, timeOfDay]] = [this.#splitDateAndTime(from), this.#splitDateAndTime(to)];
    if (day !== firstDay) return `until ${day} ${timeOfDay}`;
    return timeOfDay === firstTimeOfDay ? '' : `until ${timeOfDay}`;
  }

  #renderDifferences({ type, differences, facts }: TimelineEntry): string[] {
    const { details } = this.#style;
    const isNew = type.endsWith('.created');
    if (isNew && !details) return [];
    const shown = details ? differences : differences.slice(0, DIFFERENCES_MAX);
    const lines = shown.map(({ key, old = null, new: next = null }) => {
      if (isNew) return `${key}: ${next ?? ''}`;
      const difference = { key, old, new: next };
      return describeDifference(details ? difference : shortenDifference(difference));
    });
    const omittedCount = differences.length - shown.length + Number(facts['more_differences'] ?? 0);
    return omittedCount > 0
      ? [...lines, `and ${omittedCount} more${details ? ', which were not kept' : ' (--details)'}`]
      : lines;
  }

  #renderLogLines({ log_lines: logLines }: TimelineEntry): string[] {
    const { details } = this.#style;
    const { from, to } = selectCrashLines(logLines, details ? logLines.length : LOG_LINES_MAX);
    const shown = logLines.slice(from, to).map((line) => (details ? line : truncateToWidth(line, LINE_WIDTH)));
    const lines = shown.map((line) => `| ${line.replaceAll('\t', '    ')}`.trimEnd());
    const formatOmitted = (count: number, where: string): string[] =>
      count > 0 ? [`${count} ${where} ${pluralize(count, 'line')} (--details)`] : [];
    return [...formatOmitted(from, 'earlier'), ...lines, ...formatOmitted(logLines.length - to, 'later')];
  }

  #colourize(role: keyof typeof COLOURS, text: string): string {
    const colour = this.#style.hasColours ? COLOURS[role] : undefined;
    return colour === undefined ? escapeToOneLine(text) : `\x1b[${colour}m${escapeToOneLine(text)}\x1b[0m`;
  }
}

/** Returns an entry as `--format` shows it. */
export const toTimelineRow = (entry: TimelineEntry): object => ({
  Key: entry.key,
  Time: entry.time,
  Type: entry.type,
  Text: describeEntry(entry),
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
