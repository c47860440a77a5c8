/**
 * Renders the preview (plan) that the web UI shows before a user confirms an action or a deploy: what would change, the
 * effects on tasks, and the equivalent `swarm` command.
 */
import './plan.css';
import { ArrowRightLeft, Info, Play, RefreshCw, Square, TriangleAlert } from 'lucide-preact';
import type { PlannedChange, ActionPlan } from '../../protocol/actions.js';
import { Notice, Tag } from '../ui/status.js';
import { CopyableCommand, Differences } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { AdviceText } from './advice.js';

/** A `tone` selects a tag's colour. */
const VERB_TAGS = {
  create: { tone: 'good', word: 'Create' },
  update: { tone: 'busy', word: 'Change' },
  remove: { tone: 'warn', word: 'Remove' },
} as const;

const EFFECT_ICONS = {
  start: Play,
  replace: RefreshCw,
  move: ArrowRightLeft,
  stop: Square,
  stuck: TriangleAlert,
  note: Info,
};

/** The settings of a new object are collapsed if there are more than this many. */
const EXPANDED_SETTINGS_MAX = 4;

/** What will be lost, and what will be down. A dialog begins with it. */
export function PlanImpact({ plan: { losses, downtimes, nameToConfirm } }: { plan: ActionPlan }) {
  if (losses.length + downtimes.length === 0) return null;
  return (
    <Notice tone={nameToConfirm === undefined ? 'warn' : 'bad'}>
      <div class="plan-impact">
        {losses.map((text) => (
          <strong key={text}>
            <AdviceText text={text} />
          </strong>
        ))}
        {downtimes.map((text) => (
          <p key={text}>
            <AdviceText text={text} />
          </p>
        ))}
      </div>
    </Notice>
  );
}

/** `isNothing` means that nothing would change. The first note then says why. */
export const PlanView = ({ plan: { changes, notes, warnings, isNothing, command, output } }: { plan: ActionPlan }) => (
  <div class="plan">
    {isNothing && (
      <p class="plan-nothing soft">
        <span>
          <AdviceText text={notes[0] ?? 'Nothing would change'} />
        </span>
      </p>
    )}
    {changes.length > 0 && (
      <ul class="plan-changes" aria-label="Changes">
        {changes.map((change) => (
          <ChangeView key={`${change.verb} ${change.kind} ${change.name}`} change={change} />
        ))}
      </ul>
    )}
    {output && (
      <pre class="output" role="group" aria-label="Changes" tabIndex={0}>
        {output}
      </pre>
    )}
    {notes.slice(isNothing ? 1 : 0).map((text, index) => (
      <p key={index} class="soft">
        <AdviceText text={text} />
      </p>
    ))}
    {warnings.map((text, index) => (
      <Notice key={index} tone="warn">
        <span class="unseen">Warning: </span>
        <AdviceText text={text} />
      </Notice>
    ))}
    {command !== '' && (
      <div class="plan-command">
        <span class="soft small">Equivalent command</span>
        <CopyableCommand text={command} />
      </div>
    )}
  </div>
);

function ChangeView({ change: { verb, kind, name, why, differences, effects } }: { change: PlannedChange }) {
  const { tone, word } = VERB_TAGS[verb];
  return (
    <li>
      <div class="plan-subject">
        <Tag tone={tone}>{word}</Tag>
        <span>
          <span class="soft">{kind}</span> <span class="name">{name}</span>
        </span>
        {why && <span class="soft small">{why}</span>}
      </div>
      {verb === 'create' && differences.length > EXPANDED_SETTINGS_MAX ? (
        <details>
          <summary class="soft small">{formatCount(differences.length, 'setting')}</summary>
          <Differences differences={differences} />
        </details>
      ) : (
        differences.length > 0 && <Differences differences={differences} />
      )}
      {effects.length > 0 && (
        <ul class="plan-effects" aria-label="Effects">
          {effects.map(({ kind: effect, text }, index) => {
            const Icon = EFFECT_ICONS[effect];
            return (
              <li key={index} data-effect={effect}>
                <Icon />
                <span>{text}</span>
              </li>
            );
          })}
        </ul>
      )}
    </li>
  );
}
