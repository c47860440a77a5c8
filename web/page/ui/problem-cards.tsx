/**
 * A card for each group of problems with a common cause, as the managers' health rules (the checks behind alerts)
 * report them. It shows what is wrong, which change preceded it, and what to do. A problem's "subject" is the object
 * that it is about, and a `tone` is a status colour.
 */
import './troubles.css';
import { ArchiveRestore, BellOff, History, MapPinOff, ScrollText, Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { splitAdvice, type AdviceSentence } from '../../../lib/advice-list.js';
import { stripTitlePrefix, describeProblemDuration } from '../../../lib/problem-text.js';
import { ActionButton } from '../actions/action-button.js';
import { AdviceText } from '../actions/advice.js';
import type { CommandAction } from '../actions/command-actions.js';
import { getRollbackLabel, toRollbackAction } from '../actions/rollback-action.js';
import { urls } from '../router.js';
import {
  findServiceByName,
  listServiceTasks,
  listProblemGroups,
  type ProblemSubjectKind,
  type ReportedProblemGroup,
} from '../link/cluster.js';
import { now } from '../link/time.js';
import { Button, LinkButton } from './button.js';
import { getProblemTone } from './object-status.js';
import { Tag, ToneIcon } from './status.js';
import { Sentence } from './text.js';
import { toSentenceCase, formatShortDuration } from './format.js';

const GROUPS_MAX = 5;
const PROBLEMS_MAX = 4;
const SUBJECT_KINDS = ['service', 'volume', 'node', 'network', 'stack'] as const;

/** Renders the problems of one object, or nothing if it has none. */
export const ObjectProblemCards = ({ kind, name }: { kind: ProblemSubjectKind; name: string }) => (
  <ProblemCards groups={listProblemGroups(kind, name)} />
);

export function ProblemCards({ groups }: { groups: readonly ReportedProblemGroup[] }) {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? groups : groups.slice(0, GROUPS_MAX);
  return (
    <>
      {shown.map((group) => (
        <ProblemCard key={JSON.stringify([group.problems[0]?.labels, group.title])} group={group} />
      ))}
      {shown.length < groups.length && (
        <Button onClick={() => setExpanded(true)}>Show all {groups.length} problems</Button>
      )}
    </>
  );
}

function findSubject(labels: Record<string, string> = {}): { kind: ProblemSubjectKind; name: string } | undefined {
  const kind = SUBJECT_KINDS.find((candidate) => labels[candidate] !== undefined);
  return kind && { kind, name: labels[kind] ?? '' };
}

/** `before` describes the change that preceded the problem. `is_muted`: silences or labels suppress all its alerts. */
function ProblemCard({ group }: { group: ReportedProblemGroup }) {
  const { title, since, problems, before, advice, is_muted } = group;
  const [mainProblem, ...others] = problems;
  const extraText = stripTitlePrefix(title, mainProblem?.text ?? '');
  const subject = findSubject(mainProblem?.labels);
  const tone = getProblemTone(group);
  const { way_back: rollback } = group;
  const nearby =
    subject && rollback ? { label: getRollbackLabel(rollback), action: toRollbackAction(rollback) } : undefined;
  return (
    <article class="trouble" data-tone={tone}>
      <ToneIcon tone={tone} />
      <div class="trouble-head">
        <h2>
          {subject ? <a href={urls[subject.kind](subject.name)}>{toSentenceCase(title)}</a> : toSentenceCase(title)}
        </h2>
        {is_muted && <Tag>No alerts</Tag>}
        {since && <Age group={group} />}
      </div>
      <div class="trouble-body">
        {extraText && (
          <p>
            <AdviceText text={extraText} />
          </p>
        )}
        {mainProblem?.detail && <pre class="output">{mainProblem.detail}</pre>}
        {others.length > 0 && <OtherProblems problems={others} />}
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
              <Advice text={advice} nearby={nearby} />
            </dd>
          </div>
        </dl>
        {subject && <ProblemActions group={group} {...subject} />}
      </div>
    </article>
  );
}

function Advice({ text, nearby }: { text: string; nearby: CommandAction | undefined }) {
  const sentences = splitAdvice(text);
  if (!sentences) return <AdviceText text={text} nearby={nearby} />;
  return (
    <>
      {sentences.map(({ text, steps }, index) => (
        <div key={index}>
          {text && <AdviceText text={text} nearby={nearby} />}
          {steps.length > 0 && <Steps steps={steps} nearby={nearby} />}
        </div>
      ))}
    </>
  );
}

/** Each step of the advice is a list of alternatives. */
function Steps({ steps, nearby }: Pick<AdviceSentence, 'steps'> & { nearby: CommandAction | undefined }) {
  const lines = steps.map((alternatives) =>
    alternatives.map((alternative, position) => (
      <div key={position}>
        <AdviceText text={position > 0 ? `or ${alternative}` : alternative} nearby={nearby} />
      </div>
    )),
  );
  const isOrdered = steps.length > 1;
  const items = (isOrdered ? lines : lines.flat()).map((item, index) => <li key={index}>{item}</li>);
  return isOrdered ? <ol class="trouble-steps">{items}</ol> : <ul class="trouble-steps">{items}</ul>;
}

const Age = ({ group }: { group: ReportedProblemGroup }) => (
  <span class="push soft small">{describeProblemDuration(group, now.value, formatShortDuration)}</span>
);

function OtherProblems({ problems }: { problems: ReportedProblemGroup['problems'] }) {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? problems : problems.slice(0, PROBLEMS_MAX);
  return (
    <ul class="trouble-others">
      {shown.map(({ labels, text }, index) => {
        const subject = findSubject(labels);
        return (
          <li key={index}>{subject ? <a href={urls[subject.kind](subject.name)}>{toSentenceCase(text)}</a> : text}</li>
        );
      })}
      {shown.length < problems.length && (
        <li>
          <button type="button" onClick={() => setExpanded(true)}>
            and {problems.length - shown.length} more
          </button>
        </li>
      )}
    </ul>
  );
}

/**
 * The buttons of a card. `way_back` is the rollback that the managers suggest, if any. A task without a `nodeId` has no
 * node yet, and its `why` explains that.
 */
function ProblemActions({
  group,
  kind,
  name,
}: {
  group: ReportedProblemGroup;
  kind: ProblemSubjectKind;
  name: string;
}) {
  const { since, way_back: rollback, node_restore: restore, is_muted } = group;
  const tasks = kind === 'service' ? listServiceTasks(findServiceByName(name)?.id ?? '') : [];
  const unplacedTask = tasks.find(({ nodeId, why }) => nodeId === '' && why !== '');
  return (
    <div class="row">
      {rollback && (
        <ActionButton variant="primary" icon={Undo2} action={toRollbackAction(rollback)}>
          {getRollbackLabel(rollback)}
        </ActionButton>
      )}
      {restore && restore.node_ids.length > 0 && (
        <ActionButton icon={ArchiveRestore} action={{ kind: 'restore-nodes', nodes: restore.node_ids }}>
          Restore the lost data
        </ActionButton>
      )}
      {restore?.stacks.map((wayBack) => (
        <ActionButton key={wayBack.stack} icon={ArchiveRestore} action={toRollbackAction(wayBack)}>
          {`Restore stack ${wayBack.stack}`}
        </ActionButton>
      ))}
      {unplacedTask && (
        <LinkButton icon={MapPinOff} href={urls.map({ task: unplacedTask.id })}>
          Why it has no node
        </LinkButton>
      )}
      {(kind === 'service' || kind === 'stack') && (
        <LinkButton icon={ScrollText} href={urls.logs({ [kind]: name, at: since })}>
          Logs
        </LinkButton>
      )}
      <LinkButton icon={History} href={urls.timeline({ subject: name })}>
        Timeline
      </LinkButton>
      {!is_muted && kind !== 'volume' && kind !== 'network' && (
        <ActionButton
          variant="quiet"
          icon={BellOff}
          action={{ kind: 'silence', target: `${kind}/${name}`, duration: '2h', comment: '' }}
        >
          Silence
        </ActionButton>
      )}
    </div>
  );
}
