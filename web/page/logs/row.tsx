/**
 * One row of the log view: a log line with its continuation lines (as in a stack trace), or an event from the cluster's
 * history. An event's `tone` decides its colour and icon, and the tone `gap` says that lines are missing. A line's
 * `origin` is the task that wrote it, and `at` is its position in the log. `entry.is` is the kind of row: an output
 * stream of the task, an `event`, or a `request` that the reverse proxy has logged. `origin.series` selects the task's
 * colour.
 */
import { ChevronDown, ChevronRight, Flag, Scissors } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { getPositionTime, type LogEvent, type LogViewTimeRange } from '../../protocol/logs.js';
import { buildUrlWithParams } from '../router.js';
import { formatShortDate, formatPeriod } from '../story/times.js';
import { ToneIcon } from '../ui/status.js';
import { formatSize, formatCount, toSentenceCase } from '../ui/format.js';
import { parseJsonFields } from './fields.js';
import type { BufferedLine } from './lines.js';
import type { Highlighter } from './highlighter.js';
import { JsonFields, COLLAPSED_LENGTH, JsonSummary, LogText } from './text.js';

/**
 * How many lines a collapsed row shows: continuation lines of a stack trace, and last log lines attached to an event.
 */
const [COLLAPSED_CONTINUATIONS, COLLAPSED_LAST_LINES] = [2, 6];

const TIME_OPTIONS = { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' } as const;
const timeOfDay = new Intl.DateTimeFormat('en', { ...TIME_OPTIONS, fractionalSecondDigits: 3 });

interface LogRowProps {
  line: BufferedLine;
  continuation: readonly BufferedLine[] | undefined;
  search: Highlighter | undefined;
  hasDate: boolean;
  isOpen: boolean;
  onToggle: (line: BufferedLine) => void;
}

export function LogRow(props: LogRowProps) {
  const { line, continuation, search, hasDate, isOpen } = props;
  const { entry, origin, level, at, time } = line;
  const content = useMemo(
    () => (entry.is === 'event' ? <EventContent {...props} event={entry} /> : <OutputContent {...props} />),
    [line, continuation?.length, search, isOpen],
  );
  return (
    <div
      class="logs-row"
      data-is={entry.is}
      data-level={level}
      data-tone={entry.is === 'event' ? EVENT_TONES[entry.tone] : undefined}
    >
      <a
        class="logs-time"
        href={buildUrlWithParams({
          at: getPositionTime(at),
          q: undefined,
          only: undefined,
          since: undefined,
          until: undefined,
        })}
        title={`${formatShortDate(time)}. Show all lines around this one`}
      >
        {hasDate && `${formatShortDate(time)} `}
        {timeOfDay.format(time)}
      </a>
      {origin && (
        <a
          class="logs-origin clip"
          data-series={origin.series}
          {...(entry.is === 'request'
            ? { title: `Received by the proxy on ${origin.node}` }
            : {
                href: buildUrlWithParams({ task: origin.id }),
                tabIndex: -1,
                title: `${origin.name} on ${origin.node}. Show only this task`,
              })}
        >
          {origin.name}
        </a>
      )}
      {content}
    </div>
  );
}

function OutputContent({ line, continuation = [], search, isOpen, onToggle }: LogRowProps) {
  const { entry, level, text } = line;
  const fields = parseJsonFields(text);
  const lines = fields ? continuation : [line, ...continuation];
  const isCollapsed = !isOpen && continuation.length > COLLAPSED_CONTINUATIONS + 1;
  const shown = isCollapsed ? lines.slice(0, COLLAPSED_CONTINUATIONS + 1) : lines;
  const hiddenCount = lines.length - shown.length;
  const isLong = shown.some((shownEntry) => shownEntry.text.length > COLLAPSED_LENGTH);
  return (
    <>
      <span class="logs-level" title={entry.is === 'stderr' ? 'Written to stderr' : undefined}>
        {entry.is === 'stderr' && <span class="unseen">stderr </span>}
        {level}
      </span>
      <div class="logs-text">
        {fields && (
          <div>
            <ExpandButton isOpen={isOpen} label="Fields" onClick={() => onToggle(line)} />
            <JsonSummary fields={fields} hasLevel={level !== undefined} search={search} />
          </div>
        )}
        {fields && isOpen && <JsonFields fields={fields} search={search} />}
        {shown.map(({ id, entry: shownEntry }) => (
          <div key={id}>
            <LogText raw={shownEntry.text} search={search} maxLength={isOpen ? Infinity : COLLAPSED_LENGTH} />
            {shownEntry.is !== 'event' && shownEntry.cutBytes !== undefined && (
              <span class="logs-remark"> {formatSize(shownEntry.cutBytes)} more are truncated</span>
            )}
          </div>
        ))}
        {(isOpen ? !fields : hiddenCount > 0 || isLong) && (
          <ExpandButton
            isOpen={isOpen}
            text={isOpen ? 'Less' : hiddenCount > 0 ? formatCount(hiddenCount, 'more line') : 'More of this line'}
            onClick={() => onToggle(line)}
          />
        )}
      </div>
    </>
  );
}

/** If the lines are missing because a user has purged the stored logs, the gap has no start time (`from` is 0). */
const formatGapRange = ({ from, to }: LogViewTimeRange): string =>
  from > 0 ? formatPeriod(from, to) : `up to ${formatPeriod(to, to)}`;

const EVENT_TONES = { bad: 'bad', good: 'good', plain: 'busy', gap: 'warn' } as const;

function EventContent({ line, event, isOpen, onToggle }: LogRowProps & { event: LogEvent }) {
  const { tone, text, span, lastLines = [] } = event;
  const shown = isOpen ? lastLines : lastLines.slice(-COLLAPSED_LAST_LINES);
  return (
    <div class="logs-event">
      {tone === 'gap' ? <Scissors /> : tone === 'plain' ? <Flag /> : <ToneIcon tone={tone} />}
      <div>
        <LogText raw={toSentenceCase(text)} search={undefined} maxLength={COLLAPSED_LENGTH} />
        {span && <span class="soft"> ({formatGapRange(span)})</span>}
        {lastLines.length > 0 && (
          <div class="logs-text">
            {lastLines.length > COLLAPSED_LAST_LINES && (
              <ExpandButton
                isOpen={isOpen}
                text={isOpen ? 'Less' : formatCount(lastLines.length - shown.length, 'earlier line')}
                onClick={() => onToggle(line)}
              />
            )}
            {shown.map((raw, index) => (
              <div key={index}>
                <LogText raw={raw} search={undefined} />
              </div>
            ))}
          </div>
        )}
      </div>
    </div>
  );
}

const ExpandButton = (props: { isOpen: boolean; text?: string; label?: string; onClick: () => void }) => (
  <button
    type="button"
    class="logs-opener"
    aria-expanded={props.isOpen}
    aria-label={props.label}
    onClick={props.onClick}
  >
    {props.isOpen ? <ChevronDown /> : <ChevronRight />}
    {props.text}
  </button>
);
