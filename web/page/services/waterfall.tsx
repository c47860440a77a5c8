/**
 * A waterfall chart with one bar for each task of an update or a job run. Each bar shows how long the task spent in
 * each stage.
 */
import './waterfall.css';
import type { Millis } from '../../../lib/clock.js';
import type { Bar, Progress, Stage } from '../../protocol/services.js';
import { param, setParams } from '../address.js';
import { now } from '../link/time.js';
import { Choice } from '../ui/button.js';
import { countText } from '../ui/words.js';
import { ENDS } from './ended.js';
import { arrivalOf, startOf, ticksOf, tookText } from './ruler.js';

const STAGES: Record<Stage, readonly [word: string, meaning: string]> = {
  waiting: ['Waiting', 'For a node, an address or another service'],
  placed: ['Placed', 'Assigned to a node, which has not started on it yet'],
  pulling: ['Pulling', 'Its node gets the image, and creates the container'],
  queued: ['Queued', 'For the old task to stop, or for a delay to end'],
  starting: ['Starting', 'Until its container runs, and is healthy'],
  unknown: ['Getting ready', 'Waiting, pulling and starting. These are timed separately only while the web UI is open'],
  running: ['Running', 'It runs, and has passed its checks'],
};

export function Waterfall({ progress }: { progress: Progress }) {
  const { bars, moreBars, since, until, of } = progress;
  const isJob = of === 'run';
  const isAligned = param('bars') === 'aligned';
  const present = until ?? Math.max(now.value, ...bars.map(({ spans }) => spans.at(-1)?.from ?? 0));
  const lengths = bars.map((bar) => (arrivalOf(bar, isJob) ?? present) - startOf(bar));
  const ticks = ticksOf(isAligned ? Math.max(...lengths) : present - since);
  const whole = ticks.at(-1) ?? 1;
  return (
    <div class="waterfall">
      <ol aria-label="Time of each task">
        {bars.map((bar, index) => (
          <li key={bar.id}>
            <span class="clip" title={bar.label}>
              {bar.label}
            </span>
            <Track
              bar={bar}
              origin={isAligned ? startOf(bar) : since}
              whole={whole}
              present={present}
              steps={ticks.length - 1}
            />
            <Result bar={bar} length={lengths[index] ?? 0} isJob={isJob} />
          </li>
        ))}
      </ol>
      <div class="waterfall-ruler soft" aria-hidden="true">
        {ticks.map((tick) => (
          <span key={tick}>{tick === 0 ? 0 : tookText(tick)}</span>
        ))}
      </div>
      <Legend progress={progress} />
      {bars.length > 1 && (
        <div class="waterfall-foot">
          <p class="soft">
            The times are averages of {countText(bars.length + moreBars, 'task')}
            {moreBars > 0 && `, of which ${bars.length} are shown`}.
          </p>
          <Choice
            label="Arrange the bars"
            value={isAligned ? 'aligned' : ''}
            options={[
              ['', 'In order'],
              ['aligned', 'Side by side'],
            ]}
            onChange={(value) => setParams({ bars: value })}
          />
        </div>
      )}
    </div>
  );
}

function Track(props: { bar: Bar; origin: Millis; whole: Millis; present: Millis; steps: number }) {
  const { bar, origin, whole, present, steps } = props;
  const share = (time: Millis): number => 100 * Math.min(1, Math.max(0, (time - origin) / whole));
  const parts = bar.spans.map(({ stage, from, to }) => ({
    stage,
    text: `${STAGES[stage][0]} ${tookText((to ?? present) - from)}`,
    style: { left: `${share(from)}%`, width: `${share(to ?? present) - share(from)}%` },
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

function Result({ bar, length, isJob }: { bar: Bar; length: Millis; isJob: boolean }) {
  const stage = bar.spans.at(-1)?.stage ?? 'waiting';
  if (bar.end === null)
    return <span class="soft">{stage === 'running' && !isJob ? `Up in ${tookText(length)}` : STAGES[stage][0]}</span>;
  const { tone, word } = ENDS[bar.end];
  return (
    <span class="waterfall-end" data-tone={tone}>
      {bar.end === 'done' && isJob ? `Done in ${tookText(length)}` : word}
    </span>
  );
}

function Legend({ progress: { bars, means, of } }: { progress: Progress }) {
  const seen = new Set([...bars.flatMap(({ spans }) => spans), ...means].map(({ stage }) => stage));
  const stages = (Object.keys(STAGES) as Stage[]).filter((stage) => seen.has(stage));
  return (
    <ul class="waterfall-legend" aria-label="Stages, with their average time">
      {stages.map((stage) => {
        const [word, meaning] = STAGES[stage];
        const mean = stage === 'running' && of !== 'run' ? undefined : means.find((each) => each.stage === stage);
        return (
          <li key={stage} title={meaning}>
            <i data-stage={stage} />
            <span class="soft">{word}</span>
            {mean && tookText(mean.span)}
          </li>
        );
      })}
    </ul>
  );
}
