import './story.css';
import { Bell, CircleHelp, CircleSmall, Layers, Server } from 'lucide-preact';
import type { TimelineEvent } from '../../protocol/timeline.js';
import { ToneIcon } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { formatShortDate, formatClockSeconds } from './times.js';
import { getEventTone } from './tone.js';

/** The icon for each kind of event. A `gap` is a time whose events are missing. */
const ICONS = { changes: CircleSmall, nodes: Server, tasks: CircleSmall, alerts: Bell, gap: CircleHelp };
const SCREEN_READER_PREFIXES = { bad: 'Current problem: ', warn: 'Past problem: ', good: '', busy: '', idle: '' };

/**
 * The icon and the text of an event in the cluster's history. An event with `parts` is a deploy, and the parts are its
 * sub-events. `tone` is the severity that selects its colour, where `idle` is neutral. Render it inside an element of
 * the CSS class `story-line`.
 */
export function EventSummary({ event, hasNote }: { event: TimelineEvent; hasNote: boolean }) {
  const { kind, text, note, parts, time, until } = event;
  const tone = getEventTone(event);
  const Icon = parts.length > 0 ? Layers : ICONS[kind];
  const day = formatShortDate(until) === formatShortDate(time) ? '' : `${formatShortDate(until)}, `;
  const untilText = parts.length === 0 && until - time >= 1_000 && `until ${day}${formatClockSeconds(until)}`;
  const notes = [untilText, note].filter(Boolean).join(' · ');
  return (
    <>
      {tone === 'idle' ? <Icon class="soft" /> : <ToneIcon tone={tone} />}
      <span class="story-words">
        <span class="story-text">
          <span class="unseen">{SCREEN_READER_PREFIXES[tone]}</span>
          <Sentence text={text} stop="" />
        </span>
        {hasNote && notes && <span class="story-note clip">{notes}</span>}
      </span>
    </>
  );
}
