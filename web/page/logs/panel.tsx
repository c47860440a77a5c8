/** The panel of the log view: the filters at the top, the log lines, and a status bar at the bottom. */
import { ArrowDown, Pause, Play, ScrollText, SearchX } from 'lucide-preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { isSearch, type Direction, type LogQuery, type Position } from '../../protocol/logs.js';
import { status } from '../link/connection.js';
import { clock } from '../link/time.js';
import { periodText } from '../story/times.js';
import { Button } from '../ui/button.js';
import { Empty, Failed, Loading } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import type { Standing } from '../ui/tone.js';
import { countText, sentenceCase } from '../ui/words.js';
import { chosenKind } from './choices.js';
import type { Line } from './lines.js';
import { List } from './list.js';
import { Matches } from './matches.js';
import { RangeChoice } from './range.js';
import type { Reader } from './reader.js';
import { fileOf, rowsOf, type Rows } from './rows.js';
import { searchFor, type Search } from './search.js';
import { KindChoice, SearchField, Switches } from './toolbar.js';

interface PanelProps {
  reader: Reader;
  /** Unique for each reader. The controls are not remounted with a new reader, so that they keep the focus. */
  readerKey: string;
  at: Position | null;
  /** Whether the user has typed a search text that the reader does not use yet. */
  isBehind: boolean;
  onSearch: () => void;
  /** Jumps to the latest lines when the loaded part of the log does not reach them. */
  onRestart: () => void;
}

const hasRange = ({ since, until }: LogQuery): boolean => since + until !== '';

export function Panel({ reader, readerKey, at, isBehind, onSearch, onRestart }: PanelProps) {
  const { query, lines } = reader;
  const only = chosenKind();
  const least = only === 'stderr' ? undefined : only;
  const rows = useMemo(
    () => rowsOf(lines.all, { least, areMatches: isSearch(query) }),
    [reader, reader.version.value, least],
  );
  const subject = reader.subject.value;
  const failure = reader.failure.value;
  const hasLines = lines.all.some(({ origin }) => origin !== undefined);
  const isPaused = reader.isPaused.value;
  const resume = (): void => (lines.end === null ? reader.resume() : onRestart());
  return (
    <section class="logs-panel card" aria-label="Log" aria-busy={isBehind}>
      <div class="logs-toolbar row">
        <SearchField onSearch={onSearch} />
        <RangeChoice />
        <KindChoice />
      </div>
      {subject && hasLines && (isSearch(query) || hasRange(query)) && <Matches key={readerKey} query={query} />}
      <div class="logs-body">
        {subject ? (
          <Body key={readerKey} reader={reader} rows={rows} at={at} />
        ) : failure?.code === 'LOG_PATTERN_INVALID' ? (
          <Empty icon={SearchX} title="This cannot be searched">
            <p role="alert">{sentenceCase(failure.message)}</p>
          </Empty>
        ) : failure ? (
          <Failed failure={failure} />
        ) : (
          <Loading lines={6} />
        )}
        {subject && isPaused && (
          <div class="logs-resume">
            <Button look="primary" icon={ArrowDown} onClick={resume}>
              {lines.end === null && reader.unseen.value > 0
                ? countText(reader.unseen.value, 'new line')
                : 'Latest lines'}
            </Button>
          </div>
        )}
      </div>
      <div class="logs-foot small">
        {subject && query.until === '' && !subject.isRemoved && (
          <>
            <Button
              look="quiet"
              icon={isPaused ? Play : Pause}
              label={isPaused ? 'Follow' : 'Pause'}
              onClick={isPaused ? resume : () => reader.pause()}
            />
            <Status {...standingOf(reader)} />
          </>
        )}
        <span class="soft clip push">{subject && <Loaded reader={reader} shown={least && rows} />}</span>
        <Switches onDownload={() => download(`${subject?.title ?? query.source.name}.log`, fileOf(rows))} />
      </div>
    </section>
  );
}

function Body({ reader, rows, at }: { reader: Reader; rows: Rows; at: Position | null }) {
  const [search, setSearch] = useState<Search>();
  useEffect(() => {
    if (reader.query.pattern !== '') void searchFor(reader.query).then(setSearch);
  }, []);
  return (
    <>
      <List
        rows={rows}
        search={search}
        at={at}
        isPaused={reader.isPaused.value}
        onPause={() => reader.pause()}
        onEnd={() => reader.resume()}
        before={<Edge reader={reader} toward="earlier" />}
        after={reader.lines.end !== null && <Edge reader={reader} toward="later" />}
      />
      {rows.heads.length === 0 && <Nothing reader={reader} />}
    </>
  );
}

const countOfLines = (lines: readonly Line[]): number => lines.filter(({ origin }) => origin !== undefined).length;

/** `shown`: the rows that pass the level filter, if there is such a filter. */
function Loaded({ reader: { lines }, shown }: { reader: Reader; shown: Rows | undefined }) {
  const [first] = lines.all;
  const found = shown && countOfLines(shown.heads);
  return (
    <>
      {found !== undefined && `${found.toLocaleString('en')} of `}
      {countText(countOfLines(lines.all), 'line')}
      {lines.hasOverflowed && ' (the most that a tab can hold)'}
      {first && <span class="wide-only">, since {periodText(first.time, first.time)}</span>}
    </>
  );
}

function standingOf({ failure, isPaused }: Reader): Standing {
  if (status.value.is !== 'open' || failure.value) return { tone: 'warn', word: 'Interrupted' };
  return isPaused.value ? { tone: 'idle', word: 'Paused' } : { tone: 'good', word: 'Following' };
}

function Edge({ reader, toward }: { reader: Reader; toward: Direction }) {
  const { query, lines } = reader;
  const noun = query.pattern === '' ? 'lines' : 'matches';
  if (toward === 'earlier' && lines.start === null) {
    const text = query.since === '' ? `The nodes keep no earlier ${noun}` : `The range has no earlier ${noun}`;
    return lines.all.length > 0 ? <span class="soft">{text}</span> : null;
  }
  const isLoading = reader.loading.value === toward;
  return (
    <Button aria-busy={isLoading} onClick={() => reader.load(toward)}>
      {isLoading ? 'Loading…' : `Load ${toward} ${noun}`}
    </Button>
  );
}

function Nothing({ reader: { query, lines, subject, notices } }: { reader: Reader }) {
  if (lines.all.length > 0)
    return (
      <Empty icon={SearchX} title="No line has this level">
        The level filter applies only to the loaded lines. A search reads all kept lines.
      </Empty>
    );
  if (query.of === 'requests' && subject.value?.requests !== 'on')
    return (
      <Empty icon={ScrollText} title="No route logs its requests">
        <p>
          <Sentence text='Add the option "log=true" to a route.' />
        </p>
      </Empty>
    );
  if (query.pattern !== '' || hasRange(query))
    return (
      <Empty icon={SearchX} title={query.pattern === '' ? 'No lines in this range' : 'No line matches'}>
        {notices.value.length > 0
          ? 'Some lines could not be searched.'
          : `All kept lines${hasRange(query) ? ' of this range' : ''} were searched.`}
      </Empty>
    );
  return (
    <Empty icon={ScrollText} title={query.of === 'requests' ? 'No requests yet' : 'No lines yet'}>
      {query.of === 'requests' ? 'HTTP requests' : 'What the tasks write to stdout and stderr'} will appear here.
    </Empty>
  );
}

function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  clock.after(60_000, () => URL.revokeObjectURL(href));
}
