/** A histogram of the matching log lines over time. Clicking, dragging or pressing Enter narrows the time range. */
import { useSignal } from '@preact/signals';
import { rfc3339, SECOND, type Millis } from '../../../lib/clock.js';
import type { LogCounts, LogQuery } from '../../protocol/logs.js';
import { percent, placeOf, Ticks, Track, type Axis } from '../charts/axis.js';
import { shareOf, timeAt, type Period } from '../charts/period.js';
import { useAnswer } from '../link/calls.js';
import { periodText } from '../story/times.js';
import { countText } from '../ui/words.js';
import { showRange } from './range.js';

export function Matches({ query }: { query: LogQuery }) {
  const { data, failure } = useAnswer('logCounts', query);
  const noun = query.pattern !== '' ? 'matching line' : query.of === 'requests' ? 'request' : 'line';
  return (
    <div class="logs-chart" aria-busy={!failure && !data?.isComplete}>
      {data && data.counts.length > 0 ? (
        <Bars answer={data} noun={noun} />
      ) : (
        <p class="soft">
          {failure ? `They cannot be counted: ${failure.message}` : data ? `No ${noun}s` : 'Counting…'}
        </p>
      )}
    </div>
  );
}

function Bars({ answer: { from, to, counts, gaps, isComplete }, noun }: { answer: LogCounts; noun: string }) {
  const period = { from, to };
  const [cursor, selection] = [useSignal<Millis>(), useSignal<Period>()];
  const axis: Axis = { range: { since: rfc3339(from), until: rfc3339(to) }, period, cursor, selection };
  const last = counts.length - 1;
  const within = (index: number): number => Math.max(0, Math.min(last, index));
  const indexAt = (at: Millis): number => within(Math.floor(shareOf(period, at) * counts.length));
  const timeOfBar = (index: number): Millis => timeAt(period, index / counts.length);
  const barText = (index: number): string =>
    `${countText(counts[index] ?? 0, noun)}, ${periodText(timeOfBar(index), timeOfBar(index + 1))}`;
  const narrow = (index: number): void => {
    const second = (at: Millis, round: (seconds: number) => number): string =>
      rfc3339(round(at / SECOND) * SECOND).replace('.000', '');
    showRange({ since: second(timeOfBar(index), Math.floor), until: second(timeOfBar(index + 1), Math.ceil) });
  };

  const pointed = cursor.value === undefined ? undefined : indexAt(cursor.value);
  const filled = counts.flatMap((count, index) => (count > 0 ? index : []));
  const current = pointed ?? filled.at(-1) ?? last;
  const point = (index = current): void => void (cursor.value = timeOfBar(index + 0.5));
  // The arrow keys skip empty bars. A tap snaps to a nearby non-empty bar, since a finger may miss a narrow one.
  const nearest = (index: number): number =>
    filled.toSorted((a, b) => Math.abs(a - index) - Math.abs(b - index)).find((each) => Math.abs(each - index) <= 2) ??
    index;
  const [before, after] = [filled.findLast((index) => index < current), filled.find((index) => index > current)];
  const keys: Record<string, (() => void) | undefined> = {
    ArrowLeft: () => point(before),
    ArrowDown: () => point(before),
    ArrowRight: () => point(after),
    ArrowUp: () => point(after),
    Home: () => point(filled[0]),
    End: () => point(filled.at(-1)),
    Enter: () => narrow(current),
  };

  const most = Math.max(1, ...counts);
  const total = counts.reduce((sum, count) => sum + count, 0);
  return (
    <>
      <p class="row">
        <span class="clip">
          {pointed === undefined
            ? `${countText(total, noun)}${isComplete ? '' : ' so far'}, ${periodText(from, to)}`
            : barText(pointed)}
        </span>
        <span id="logs-chart-help" class="soft push wide-only">
          Click, drag or press Enter to narrow the range
        </span>
      </p>
      <Track
        axis={axis}
        role="slider"
        tabIndex={0}
        aria-label="Matches over time"
        aria-describedby="logs-chart-help"
        aria-valuemin={0}
        aria-valuemax={last}
        aria-valuenow={current}
        aria-valuetext={barText(current)}
        onFocus={() => point()}
        onKeyDown={(event) => {
          if (keys[event.key]) event.preventDefault();
          keys[event.key]?.();
        }}
        onPick={({ at }) => narrow(nearest(indexAt(at)))}
      >
        {gaps.map((gap, index) => (
          <i key={index} class="logs-gap" style={placeOf(period, gap)} />
        ))}
        <div class="logs-bars">
          {counts.map((count, index) => (
            <i
              key={index}
              data-pointed={index === pointed}
              style={{ height: count === 0 ? 0 : `max(3px, ${percent(count / most)})` }}
            />
          ))}
        </div>
      </Track>
      <Ticks axis={axis} />
    </>
  );
}
