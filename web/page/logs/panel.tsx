/** The lines of a reader, with their filters above and their state below. */
import { ArrowDown, Pause, Play, ScrollText, SearchX } from 'lucide-preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { Direction, Position } from '../../protocol/logs.js';
import { param } from '../address.js';
import { status } from '../link/connection.js';
import { clock } from '../link/time.js';
import { Button } from '../ui/button.js';
import { Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { countText } from '../ui/words.js';
import { List } from './list.js';
import type { Reader } from './reader.js';
import { dateAndTime } from './row.js';
import { fileOf, rowsOf, type Rows, type Sieve } from './rows.js';
import { searchFor } from './search.js';
import { chosenKind, isOn, Toolbar } from './toolbar.js';

/** How long a search may keep the tab from drawing. */
const SLICE: Millis = 20;

interface PanelProps {
  reader: Reader;
  title: string;
  at: Position | null;
  /** Goes to the present, from a part of the log that does not reach it. */
  onRestart: () => void;
}

export function Panel({ reader, title, at, onRestart }: PanelProps) {
  const [query, isPattern, only] = [param('q'), isOn('regex'), chosenKind()];
  const { search, problem } = useMemo(() => searchFor(query, isPattern), [query, isPattern]);
  const rows = useRows(reader, { search, only });
  const { lines } = reader;
  const isPaused = reader.isPaused.value;
  const resume = (): void => (lines.end === null ? reader.resume() : onRestart());
  const total = countText(lines.all.length, 'line');
  const found = rows.heads.reduce((sum, { origin }) => sum + Number(origin !== undefined || !!search), 0);
  return (
    <section class="logs-panel card" aria-label="Log" aria-busy={!rows.isComplete}>
      <Toolbar onDownload={() => download(`${title}.log`, fileOf(rows))} />
      <div class="logs-body">
        <List
          rows={rows}
          search={search}
          at={at}
          isPaused={isPaused}
          onPause={() => reader.pause()}
          onEnd={() => reader.resume()}
          before={<Edge reader={reader} toward="earlier" />}
          after={lines.end !== null && <Edge reader={reader} toward="later" />}
        />
        {rows.heads.length === 0 && rows.isComplete && <Nothing isFiltered={lines.all.length > 0} />}
        {isPaused && (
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
        <Button
          look="quiet"
          icon={isPaused ? Play : Pause}
          label={isPaused ? 'Follow' : 'Pause'}
          onClick={isPaused ? resume : () => reader.pause()}
        />
        <Status {...standingOf(reader)} />
        <span class="soft clip push">
          {problem ? (
            <span role="alert" class="logs-problem">
              {problem}
            </span>
          ) : search || only ? (
            `${found.toLocaleString('en')}${rows.isComplete ? '' : ' so far'} of ${total}`
          ) : (
            total
          )}
          {!problem && lines.hasOverflowed && ', which is all that a tab keeps'}
          {!problem && lines.all[0] && <span class="wide-only">, since {dateAndTime.format(lines.all[0].time)}</span>}
        </span>
      </div>
    </section>
  );
}

function useRows(reader: Reader, { search, only }: Sieve): Rows {
  const [slices, setSlices] = useState(0);
  const rows = useMemo(() => {
    const deadline = clock.monotonic() + SLICE;
    return rowsOf(reader.lines.all, { search, only }, () => clock.monotonic() > deadline);
  }, [reader.version.value, search, only, slices]);
  useEffect(() => (rows.isComplete ? undefined : clock.after(0, () => setSlices(slices + 1))), [rows]);
  return rows;
}

function standingOf({ failure, isPaused }: Reader): Standing {
  if (status.value.is !== 'open' || failure.value) return { tone: 'warn', word: 'Interrupted' };
  return isPaused.value ? { tone: 'idle', word: 'Paused' } : { tone: 'good', word: 'Following' };
}

function Edge({ reader, toward }: { reader: Reader; toward: Direction }) {
  const { start, all } = reader.lines;
  if (toward === 'earlier' && start === null)
    return all.length > 0 ? <span class="soft">The nodes keep no earlier lines</span> : null;
  const isLoading = reader.loading.value === toward;
  return (
    <Button aria-busy={isLoading} onClick={() => reader.load(toward)}>
      {isLoading ? 'Loading…' : `Load ${toward} lines`}
    </Button>
  );
}

const Nothing = ({ isFiltered }: { isFiltered: boolean }) =>
  isFiltered ? (
    <Empty icon={SearchX} title="No line fits">
      Only the lines in this tab are searched. New ones that fit will appear here.
    </Empty>
  ) : (
    <Empty icon={ScrollText} title="No lines yet">
      What the tasks write to stdout and stderr will appear here.
    </Empty>
  );

function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  clock.after(60_000, () => URL.revokeObjectURL(href));
}
