/**
 * A card for each group of problems with a common cause, as the health rules report them. It shows what is wrong, which
 * change preceded it, and what to do.
 */
import './troubles.css';
import { BellOff, History, MapPinOff, ScrollText, Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { splitAdvice, type AdviceSentence } from '../../../lib/advice-list.js';
import { beyondTitle, lastingText } from '../../../lib/trouble-words.js';
import { ActionButton } from '../actions/act.js';
import { actionOf } from '../actions/way-back.js';
import { to } from '../address.js';
import { serviceNamed, tasksOfService, troublesOf, type Subject, type Trouble } from '../link/cluster.js';
import { now } from '../link/time.js';
import { Button, LinkButton } from './button.js';
import { toneOfTrouble } from './standing.js';
import { Tag, ToneIcon } from './status.js';
import { Sentence } from './text.js';
import { sentenceCase, spanText } from './words.js';

const TROUBLES_MAX = 5;
const PROBLEMS_MAX = 4;
const SUBJECTS = ['service', 'volume', 'node', 'network', 'stack'] as const;

/** Renders the problems of one object, or nothing if it has none. */
export const TroublesOf = ({ kind, name }: { kind: Subject; name: string }) => (
  <Troubles troubles={troublesOf(kind, name)} />
);

export function Troubles({ troubles }: { troubles: readonly Trouble[] }) {
  const [isWhole, setWhole] = useState(false);
  const shown = isWhole ? troubles : troubles.slice(0, TROUBLES_MAX);
  return (
    <>
      {shown.map((trouble) => (
        <TroubleCard key={JSON.stringify([trouble.problems[0]?.labels, trouble.title])} trouble={trouble} />
      ))}
      {shown.length < troubles.length && (
        <Button onClick={() => setWhole(true)}>Show all {troubles.length} problems</Button>
      )}
    </>
  );
}

function subjectOf(labels: Record<string, string> = {}): { kind: Subject; name: string } | undefined {
  const kind = SUBJECTS.find((each) => labels[each] !== undefined);
  return kind && { kind, name: labels[kind] ?? '' };
}

function TroubleCard({ trouble }: { trouble: Trouble }) {
  const { title, since, problems, before, advice, is_muted } = trouble;
  const [lead, ...others] = problems;
  const more = beyondTitle(title, lead?.text ?? '');
  const subject = subjectOf(lead?.labels);
  const tone = toneOfTrouble(trouble);
  return (
    <article class="trouble" data-tone={tone}>
      <ToneIcon tone={tone} />
      <div class="trouble-head">
        <h2>{subject ? <a href={to[subject.kind](subject.name)}>{sentenceCase(title)}</a> : sentenceCase(title)}</h2>
        {is_muted && <Tag>No alerts</Tag>}
        {since && <Age trouble={trouble} />}
      </div>
      <div class="trouble-body">
        {more && (
          <p>
            <Sentence text={more} />
          </p>
        )}
        {lead?.detail && <pre class="output">{lead.detail}</pre>}
        {others.length > 0 && <Others problems={others} />}
        <dl class="trouble-facts">
          {before && (
            <div>
              <dt>Before</dt>
              <dd>
                <Sentence text={before} />
              </dd>
            </div>
          )}
          <div>
            <dt>What to do</dt>
            <dd>
              <Advice text={advice} />
            </dd>
          </div>
        </dl>
        {subject && <Remedies trouble={trouble} {...subject} />}
      </div>
    </article>
  );
}

function Advice({ text }: { text: string }) {
  const sentences = splitAdvice(text);
  if (!sentences) return <Sentence text={text} />;
  return (
    <>
      {sentences.map(({ text, steps }, index) => (
        <div key={index}>
          {text && <Sentence text={text} />}
          {steps.length > 0 && <Steps steps={steps} />}
        </div>
      ))}
    </>
  );
}

function Steps({ steps }: Pick<AdviceSentence, 'steps'>) {
  const lines = steps.map((ways) =>
    ways.map((way, at) => (
      <div key={at}>
        <Sentence text={at > 0 ? `or ${way}` : way} />
      </div>
    )),
  );
  const isOrdered = steps.length > 1;
  const items = (isOrdered ? lines : lines.flat()).map((item, index) => <li key={index}>{item}</li>);
  return isOrdered ? <ol class="trouble-steps">{items}</ol> : <ul class="trouble-steps">{items}</ul>;
}

const Age = ({ trouble }: { trouble: Trouble }) => (
  <span class="push soft small">{lastingText(trouble, now.value, spanText)}</span>
);

function Others({ problems }: { problems: Trouble['problems'] }) {
  const [isWhole, setWhole] = useState(false);
  const shown = isWhole ? problems : problems.slice(0, PROBLEMS_MAX);
  return (
    <ul class="trouble-others">
      {shown.map(({ labels, text }, index) => {
        const subject = subjectOf(labels);
        return (
          <li key={index}>{subject ? <a href={to[subject.kind](subject.name)}>{sentenceCase(text)}</a> : text}</li>
        );
      })}
      {shown.length < problems.length && (
        <li>
          <button type="button" onClick={() => setWhole(true)}>
            and {problems.length - shown.length} more
          </button>
        </li>
      )}
    </ul>
  );
}

function Remedies({ trouble, kind, name }: { trouble: Trouble; kind: Subject; name: string }) {
  const { since, way_back: back, is_muted } = trouble;
  const tasks = kind === 'service' ? tasksOfService(serviceNamed(name)?.id ?? '') : [];
  const homeless = tasks.find(({ nodeId, why }) => nodeId === '' && why !== '');
  return (
    <div class="row">
      {back && (
        <ActionButton look="primary" icon={Undo2} action={actionOf(back)}>
          {back.stack ? `Roll back stack ${back.stack}` : 'Roll back'}
        </ActionButton>
      )}
      {homeless && (
        <LinkButton icon={MapPinOff} href={to.map({ task: homeless.id })}>
          Why it has no node
        </LinkButton>
      )}
      {(kind === 'service' || kind === 'stack') && (
        <LinkButton icon={ScrollText} href={to.logs({ [kind]: name, at: since })}>
          Logs
        </LinkButton>
      )}
      <LinkButton icon={History} href={to.timeline({ subject: name })}>
        Timeline
      </LinkButton>
      {!is_muted && kind !== 'volume' && kind !== 'network' && (
        <ActionButton
          look="quiet"
          icon={BellOff}
          action={{ kind: 'silence', target: `${kind}/${name}`, duration: '2h', comment: '' }}
        >
          Silence
        </ActionButton>
      )}
    </div>
  );
}
