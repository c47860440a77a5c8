/** One row of the log view: a log line with its continuation lines, or a timeline event. */
import { ChevronDown, ChevronRight, Flag, Scissors } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { timeOf, type LogEvent, type Span } from '../../protocol/logs.js';
import { addressWith } from '../address.js';
import { dateText, periodText } from '../story/times.js';
import { ToneIcon } from '../ui/status.js';
import { bytesText, countText, sentenceCase } from '../ui/words.js';
import { fieldsOf } from './fields.js';
import type { Line } from './lines.js';
import type { Search } from './search.js';
import { Fields, SHORT_LENGTH, Summary, Text } from './text.js';

/**
 * How many lines a collapsed row shows: continuation lines of a stack trace, and last log lines attached to an event.
 */
const [SHORT_REST, SHORT_LAST_LINES] = [2, 6];

const TIME = { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' } as const;
const timeOfDay = new Intl.DateTimeFormat('en', { ...TIME, fractionalSecondDigits: 3 });

interface RowProps {
  line: Line;
  rest: readonly Line[] | undefined;
  search: Search | undefined;
  hasDate: boolean;
  isOpen: boolean;
  onToggle: (line: Line) => void;
}

export function Row(props: RowProps) {
  const { line, rest, search, hasDate, isOpen } = props;
  const { entry, origin, level, at, time } = line;
  const content = useMemo(
    () => (entry.is === 'event' ? <Event {...props} event={entry} /> : <Output {...props} />),
    [line, rest?.length, search, isOpen],
  );
  return (
    <div
      class="logs-row"
      data-is={entry.is}
      data-level={level}
      data-tone={entry.is === 'event' ? TONES[entry.tone] : undefined}
    >
      <a
        class="logs-time"
        href={addressWith({ at: timeOf(at), q: undefined, only: undefined, since: undefined, until: undefined })}
        title={`${dateText(time)}. Show all lines around this one`}
      >
        {hasDate && `${dateText(time)} `}
        {timeOfDay.format(time)}
      </a>
      {origin && (
        <a
          class="logs-origin clip"
          data-series={origin.series}
          {...(entry.is === 'request'
            ? { title: `Received by the proxy on ${origin.node}` }
            : {
                href: addressWith({ task: origin.id }),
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

function Output({ line, rest = [], search, isOpen, onToggle }: RowProps) {
  const { entry, level, text } = line;
  const fields = fieldsOf(text);
  const lines = fields ? rest : [line, ...rest];
  const isFolded = !isOpen && rest.length > SHORT_REST + 1;
  const shown = isFolded ? lines.slice(0, SHORT_REST + 1) : lines;
  const more = lines.length - shown.length;
  const isLong = shown.some((each) => each.text.length > SHORT_LENGTH);
  return (
    <>
      <span class="logs-level" title={entry.is === 'stderr' ? 'Written to stderr' : undefined}>
        {entry.is === 'stderr' && <span class="unseen">stderr </span>}
        {level}
      </span>
      <div class="logs-text">
        {fields && (
          <div>
            <Opener isOpen={isOpen} label="Fields" onClick={() => onToggle(line)} />
            <Summary fields={fields} hasLevel={level !== undefined} search={search} />
          </div>
        )}
        {fields && isOpen && <Fields fields={fields} search={search} />}
        {shown.map(({ id, entry: each }) => (
          <div key={id}>
            <Text raw={each.text} search={search} most={isOpen ? Infinity : SHORT_LENGTH} />
            {each.is !== 'event' && each.cutBytes !== undefined && (
              <span class="logs-remark"> {bytesText(each.cutBytes)} more are truncated</span>
            )}
          </div>
        ))}
        {(isOpen ? !fields : more > 0 || isLong) && (
          <Opener
            isOpen={isOpen}
            text={isOpen ? 'Less' : more > 0 ? countText(more, 'more line') : 'More of this line'}
            onClick={() => onToggle(line)}
          />
        )}
      </div>
    </>
  );
}

/** A gap that a purge has left has no start time. */
const spanText = ({ from, to }: Span): string => (from > 0 ? periodText(from, to) : `up to ${periodText(to, to)}`);

const TONES = { bad: 'bad', good: 'good', plain: 'busy', gap: 'warn' } as const;

function Event({ line, event, isOpen, onToggle }: RowProps & { event: LogEvent }) {
  const { tone, text, span, lastLines = [] } = event;
  const shown = isOpen ? lastLines : lastLines.slice(-SHORT_LAST_LINES);
  return (
    <div class="logs-event">
      {tone === 'gap' ? <Scissors /> : tone === 'plain' ? <Flag /> : <ToneIcon tone={tone} />}
      <div>
        <Text raw={sentenceCase(text)} search={undefined} most={SHORT_LENGTH} />
        {span && <span class="soft"> ({spanText(span)})</span>}
        {lastLines.length > 0 && (
          <div class="logs-text">
            {lastLines.length > SHORT_LAST_LINES && (
              <Opener
                isOpen={isOpen}
                text={isOpen ? 'Less' : countText(lastLines.length - shown.length, 'earlier line')}
                onClick={() => onToggle(line)}
              />
            )}
            {shown.map((raw, index) => (
              <div key={index}>
                <Text raw={raw} search={undefined} />
              </div>
            ))}
          </div>
        )}
      </div>
    </div>
  );
}

const Opener = (props: { isOpen: boolean; text?: string; label?: string; onClick: () => void }) => (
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
