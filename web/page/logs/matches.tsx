/**
 * A histogram of the matching log lines over time. Clicking, dragging or pressing Enter narrows the time range. `gaps`
 * are the periods whose lines were lost, which are shaded.
 */
import { useSignal } from '@preact/signals';
import { formatRfc3339, SECOND, type Millis } from '../../../lib/clock.js';
import type { LogCounts, LogQuery } from '../../protocol/logs.js';
import { toCssPercent, computeTrackStyle, AxisTicks, AxisTrack, type TimeAxis } from '../charts/axis.js';
import { toFraction, toTime, type AxisPeriod } from '../charts/period.js';
import { useServerCall } from '../link/calls.js';
import { formatPeriod } from '../story/times.js';
import { formatCount } from '../ui/format.js';
import { navigateToRange } from './range.js';

export function MatchHistogram({ query }: { query: LogQuery }) {
  const { data, failure } = useServerCall('logCounts', query);
  const noun = query.pattern !== '' ? 'matching line' : query.of === 'requests' ? 'request' : 'line';
  return (
    <div class="logs-chart" aria-busy={!failure && !data?.isComplete}>
      {data && data.counts.length > 0 ? (
        <Bars response={data} noun={noun} />
      ) : (
        <p class="soft">
          {failure ? `They cannot be counted: ${failure.message}` : data ? `No ${noun}s` : 'Counting…'}
        </p>
      )}
    </div>
  );
}

function Bars({ response: { from, to, counts, gaps, isComplete }, noun }: { response: LogCounts; noun: string }) {
  const period = { from, to };
  const [cursor, selection] = [useSignal<Millis>(), useSignal<AxisPeriod>()];
  const axis: TimeAxis = { range: { since: formatRfc3339(from), until: formatRfc3339(to) }, period, cursor, selection };
  const lastIndex = counts.length - 1;
  const clampIndex = (index: number): number => Math.max(0, Math.min(lastIndex, index));
  const toBarIndex = (at: Millis): number => clampIndex(Math.floor(toFraction(period, at) * counts.length));
  const getBarStart = (index: number): Millis => toTime(period, index / counts.length);
  const describeBar = (index: number): string =>
    `${formatCount(counts[index] ?? 0, noun)}, ${formatPeriod(getBarStart(index), getBarStart(index + 1))}`;
  const narrowToBar = (index: number): void => {
    const formatToSecond = (at: Millis, round: (seconds: number) => number): string =>
      formatRfc3339(round(at / SECOND) * SECOND).replace('.000', '');
    navigateToRange({
      since: formatToSecond(getBarStart(index), Math.floor),
      until: formatToSecond(getBarStart(index + 1), Math.ceil),
    });
  };

  const hoveredIndex = cursor.value === undefined ? undefined : toBarIndex(cursor.value);
  const nonEmptyIndexes = counts.flatMap((count, index) => (count > 0 ? index : []));
  const currentIndex = hoveredIndex ?? nonEmptyIndexes.at(-1) ?? lastIndex;
  const moveCursor = (index = currentIndex): void => void (cursor.value = getBarStart(index + 0.5));
  // The arrow keys skip empty bars. A tap snaps to a nearby non-empty bar, since a finger may miss a narrow one.
  const snapToNonEmpty = (index: number): number =>
    nonEmptyIndexes
      .toSorted((a, b) => Math.abs(a - index) - Math.abs(b - index))
      .find((candidate) => Math.abs(candidate - index) <= 2) ?? index;
  const [before, after] = [
    nonEmptyIndexes.findLast((index) => index < currentIndex),
    nonEmptyIndexes.find((index) => index > currentIndex),
  ];
  const keyHandlers: Record<string, (() => void) | undefined> = {
    ArrowLeft: () => moveCursor(before),
    ArrowDown: () => moveCursor(before),
    ArrowRight: () => moveCursor(after),
    ArrowUp: () => moveCursor(after),
    Home: () => moveCursor(nonEmptyIndexes[0]),
    End: () => moveCursor(nonEmptyIndexes.at(-1)),
    Enter: () => narrowToBar(currentIndex),
  };

  const maxCount = Math.max(1, ...counts);
  const total = counts.reduce((sum, count) => sum + count, 0);
  return (
    <>
      <p class="row">
        <span class="clip">
          {hoveredIndex === undefined
            ? `${formatCount(total, noun)}${isComplete ? '' : ' so far'}, ${formatPeriod(from, to)}`
            : describeBar(hoveredIndex)}
        </span>
        <span id="logs-chart-help" class="soft push wide-only">
          Click, drag or press Enter to narrow the range
        </span>
      </p>
      <AxisTrack
        axis={axis}
        role="slider"
        tabIndex={0}
        aria-label="Matches over time"
        aria-describedby="logs-chart-help"
        aria-valuemin={0}
        aria-valuemax={lastIndex}
        aria-valuenow={currentIndex}
        aria-valuetext={describeBar(currentIndex)}
        onFocus={() => moveCursor()}
        onKeyDown={(event) => {
          if (keyHandlers[event.key]) event.preventDefault();
          keyHandlers[event.key]?.();
        }}
        onPick={({ at }) => narrowToBar(snapToNonEmpty(toBarIndex(at)))}
      >
        {gaps.map((gap, index) => (
          <i key={index} class="logs-gap" style={computeTrackStyle(period, gap)} />
        ))}
        <div class="logs-bars">
          {counts.map((count, index) => (
            <i
              key={index}
              data-pointed={index === hoveredIndex}
              style={{ height: count === 0 ? 0 : `max(3px, ${toCssPercent(count / maxCount)})` }}
            />
          ))}
        </div>
      </AxisTrack>
      <AxisTicks axis={axis} />
    </>
  );
}
