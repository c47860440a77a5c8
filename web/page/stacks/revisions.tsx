/** Lists the revisions of a stack. A revision expands to show its differences, and a button to roll back to it. */
import { ChevronRight, History, Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { someOf } from '../../../lib/some-of.js';
import type { ItemOf } from '../../protocol/calls.js';
import type { Revision, ServiceChange } from '../../protocol/stacks.js';
import { ActionButton } from '../actions/act.js';
import { param, setParams } from '../address.js';
import { useAnswer, type CallState } from '../link/calls.js';
import { Choice } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Status, Tag } from '../ui/status.js';
import { Ago, Differences, Sentence } from '../ui/text.js';
import { countText } from '../ui/words.js';
import { keyIn, originText, standingOfRevision } from './standing.js';

const NAMED_MAX = 3;
const VERBS = { update: 'changes', create: 'adds', remove: 'removes' } as const;

export function Revisions({ stack, history }: { stack: string; history: CallState<ItemOf<'stack.revisions'>> }) {
  const last = history.data?.revisions[0]?.number;
  const { data: changes } = useAnswer('stack.changes', last === undefined ? null : { stack, last }, { keep: true });
  return (
    <Card title="Revisions" isFlush>
      <Answered answer={history}>
        {({ revisions, unavailable }) =>
          revisions.length === 0 ? (
            <Empty icon={History} title="No revisions yet">
              <p>
                <Sentence text={unavailable || 'the history begins with the next deploy that changes something'} />
              </p>
            </Empty>
          ) : (
            <ul class="stacks-revisions">
              {revisions.map((revision) => (
                <Item
                  key={revision.number}
                  stack={stack}
                  revision={revision}
                  changes={changes?.find(({ number }) => number === revision.number)?.changes}
                  hasBefore={revision.number === 1 || revisions.some(({ number }) => number === revision.number - 1)}
                  isLast={revision.number === last}
                />
              ))}
            </ul>
          )
        }
      </Answered>
    </Card>
  );
}

interface ItemProps {
  stack: string;
  revision: Revision;
  /** Whether the state before this revision is known, so that the two can be compared. */
  hasBefore: boolean;
  isLast: boolean;
}

function Item({ changes, ...props }: ItemProps & { changes: readonly ServiceChange[] | undefined }) {
  const { stack, revision } = props;
  const isOpen = param('revision') === String(revision.number);
  return (
    <li>
      <button
        type="button"
        aria-expanded={isOpen}
        onClick={() => setParams({ revision: isOpen ? '' : revision.number })}
      >
        <ChevronRight />
        <span class="stacks-number">
          <span class="unseen">Revision </span>
          {revision.number}
        </span>
        <span class="clip" title={revision.name}>
          {revision.name || originText(revision)}
        </span>
        <Status {...standingOfRevision(revision)} />
        <span class="stacks-summary soft small clip">
          {revision.name && `${originText(revision)}, `}
          <Ago time={revision.createdAt} />
          {changes && ` · ${changesText(stack, changes)}`}
        </span>
        {revision.state === 'faulty' && !isOpen && (
          <span class="stacks-summary small">
            <Sentence text={revision.message} />
          </span>
        )}
      </button>
      {isOpen && <Opened {...props} />}
    </li>
  );
}

/** Returns "changes web, api; adds cache". */
function changesText(stack: string, changes: readonly ServiceChange[]): string {
  const parts = Object.entries(VERBS).flatMap(([verb, word]) => {
    const names = changes.filter((one) => one.verb === verb).map(({ name }) => keyIn(stack, name));
    return names.length === 0 ? [] : `${word} ${someOf(names, NAMED_MAX)}`;
  });
  return parts.join('; ') || 'no differences';
}

function Opened({ stack, revision: { number, message }, hasBefore, isLast }: ItemProps) {
  const [isSince, setSince] = useState(!hasBefore);
  const diff = useAnswer(
    'stack.diff',
    isSince ? { stack, from: number, to: null } : { stack, from: number - 1, to: number },
  );
  const sides = [...(hasBefore ? [[false, 'What it changed'] as const] : []), [true, 'Changed since'] as const];
  return (
    <div class="stacks-opened column">
      {message && <pre class="output">{message}</pre>}
      <div class="row">
        <Choice label="Differences" value={isSince} options={sides} onChange={setSince} />
        {!isLast && (
          <ActionButton icon={Undo2} action={{ kind: 'roll-back-stack', stack, revision: number }}>
            Return to this one
          </ActionButton>
        )}
      </div>
      <Answered answer={diff} lines={2}>
        {(services) =>
          services.length === 0 ? (
            <p class="soft">No differences.</p>
          ) : (
            services.map((service) => <ServiceDiff key={service.name} stack={stack} {...service} />)
          )
        }
      </Answered>
    </div>
  );
}

function ServiceDiff({ stack, verb, name, differences }: ItemOf<'stack.diff'>[number] & { stack: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class="column tight">
      <div class="row">
        <span class="name">{keyIn(stack, name)}</span>
        {verb !== 'update' && <Tag>{verb === 'create' ? 'added' : 'removed'}</Tag>}
      </div>
      {verb === 'update' && <Differences differences={differences} />}
      {verb === 'create' && (
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary class="soft small">{countText(differences.length, 'setting')}</summary>
          {isOpen && <Differences differences={differences} />}
        </details>
      )}
    </div>
  );
}
