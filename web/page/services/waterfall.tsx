/**
 * A waterfall chart with one bar for each task of an update or a job run. Each bar shows how long the task spent in
 * each stage.
 */
import './waterfall.css';
import type { Millis } from '../../../lib/clock.js';
import type { WaterfallBar, ServiceRolloutProgress, TaskStage } from '../../protocol/services.js';
import { getQueryParam, setQueryParams } from '../router.js';
import { now } from '../link/time.js';
import { SegmentedControl } from '../ui/button.js';
import { formatCount } from '../ui/format.js';
import { TERMINAL_STATUSES } from './ended.js';
import { getGoalReachedTime, getBarStart, computeDurationTicks, formatElapsed } from './waterfall-scale.js';

const STAGES: Record<TaskStage, readonly [word: string, meaning: string]> = {
  waiting: ['Waiting', 'For a node, an address or another service'],
  placed: ['Placed', 'Assigned to a node, which has not started on it yet'],
  pulling: ['Pulling', 'Its node gets the image, and creates the container'],
  queued: ['Queued', 'For the old task to stop, or for a delay to end'],
  starting: ['Starting', 'Until its container runs, and is healthy'],
  unknown: [
    'Getting ready',
    'Waiting, pulling and starting. They are timed separately only if they are slow, and the web UI is open',
  ],
  running: ['Running', 'It runs, and has passed its checks'],
};

export function Waterfall({ progress }: { progress: ServiceRolloutProgress }) {
  const { bars, moreBars, since, until, of } = progress;
  /** `of` says what the chart shows: a job's run, or else an update. */
  const isJob = of === 'run';
  /** Whether all bars start at 0, so that their lengths can be compared. Otherwise, each starts at its real time. */
  const isAligned = getQueryParam('bars') === 'aligned';
  const endTime = until ?? Math.max(now.value, ...bars.map(({ spans }) => spans.at(-1)?.from ?? 0));
  const durations = bars.map((bar) => (getGoalReachedTime(bar, isJob) ?? endTime) - getBarStart(bar));
  const ticks = computeDurationTicks(isAligned ? Math.max(...durations) : endTime - since);
  const axisLength = ticks.at(-1) ?? 1;
  return (
    <div class="waterfall">
      <ol aria-label="Time of each task">
        {bars.map((bar, index) => (
          <li key={bar.id}>
            <span class="clip" title={bar.label}>
              {bar.label}
            </span>
            <BarTrack
              bar={bar}
              origin={isAligned ? getBarStart(bar) : since}
              axisLength={axisLength}
              endTime={endTime}
              steps={ticks.length - 1}
            />
            <BarResult bar={bar} length={durations[index] ?? 0} isJob={isJob} />
          </li>
        ))}
      </ol>
      <div class="waterfall-ruler soft" aria-hidden="true">
        {ticks.map((tick) => (
          <span key={tick}>{tick === 0 ? 0 : formatElapsed(tick)}</span>
        ))}
      </div>
      <Legend progress={progress} />
      {bars.length > 1 && (
        <div class="waterfall-foot">
          <p class="soft">
            The times are averages of {formatCount(bars.length + moreBars, 'task')}
            {moreBars > 0 && `, of which ${bars.length} are shown`}.
          </p>
          <SegmentedControl
            label="Arrange the bars"
            value={isAligned ? 'aligned' : ''}
            options={[
              ['', 'In order'],
              ['aligned', 'Side by side'],
            ]}
            onChange={(value) => setQueryParams({ bars: value })}
          />
        </div>
      )}
    </div>
  );
}

function BarTrack(props: { bar: WaterfallBar; origin: Millis; axisLength: Millis; endTime: Millis; steps: number }) {
  const { bar, origin, axisLength, endTime, steps } = props;
  const toPercent = (time: Millis): number => 100 * Math.min(1, Math.max(0, (time - origin) / axisLength));
  const parts = bar.spans.map(({ stage, from, to }) => ({
    stage,
    text: `${STAGES[stage][0]} ${formatElapsed((to ?? endTime) - from)}`,
    style: { left: `${toPercent(from)}%`, width: `${toPercent(to ?? endTime) - toPercent(from)}%` },
  }));
  return (
    <span
      class="waterfall-track"
      role="img"
      aria-label={parts.map(({ text }) => text).join(', ')}
      style={{ backgroundSize: `${100 / steps}% 100%` }}
    >
      {parts.map(({ stage, text, style }) => (
        <i key={stage} data-stage={stage} title={text} style={style} />
      ))}
    </span>
  );
}

/**
 * The text after a bar: the task's current stage, or how it has ended. `bar.end` is null until it ends. `length` is how
 * long the task took until it was running, or for a job, until it ended.
 */
function BarResult({ bar, length, isJob }: { bar: WaterfallBar; length: Millis; isJob: boolean }) {
  const stage = bar.spans.at(-1)?.stage ?? 'waiting';
  if (bar.end === null)
    return (
      <span class="soft">{stage === 'running' && !isJob ? `Up in ${formatElapsed(length)}` : STAGES[stage][0]}</span>
    );
  const { tone, word } = TERMINAL_STATUSES[bar.end];
  return (
    <span class="waterfall-end" data-tone={tone}>
      {bar.end === 'done' && isJob ? `Done in ${formatElapsed(length)}` : word}
    </span>
  );
}

function Legend({ progress: { bars, means, of } }: { progress: ServiceRolloutProgress }) {
  const usedStages = new Set([...bars.flatMap(({ spans }) => spans), ...means].map(({ stage }) => stage));
  const stages = (Object.keys(STAGES) as TaskStage[]).filter((stage) => usedStages.has(stage));
  return (
    <ul class="waterfall-legend" aria-label="Stages, with their average time">
      {stages.map((stage) => {
        const [word, meaning] = STAGES[stage];
        const mean = stage === 'running' && of !== 'run' ? undefined : means.find((entry) => entry.stage === stage);
        return (
          <li key={stage} title={meaning}>
            <i data-stage={stage} />
            <span class="soft">{word}</span>
            {mean && formatElapsed(mean.span)}
          </li>
        );
      })}
    </ul>
  );
}
