/**
 * Lists the revisions of a stack: the versions that deploys and rollbacks have stored. A `faulty` one has succeeded,
 * but went wrong later. A revision expands to show its differences, and a button to roll back to it.
 */
import { ChevronRight, History, Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { formatShortList } from '../../../lib/short-list.js';
import type { CallItem } from '../../protocol/calls.js';
import type { StackRevisionSummary, StackServiceChange } from '../../protocol/stacks.js';
import { ActionButton } from '../actions/action-button.js';
import { getQueryParam, setQueryParams } from '../router.js';
import { useServerCall, type CallState } from '../link/calls.js';
import { SegmentedControl } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge, Tag } from '../ui/status.js';
import { RelativeTime, Differences, Sentence } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { CommitLine } from './follow-commits.js';
import { stripStackPrefix, describeRevisionOrigin, getStackRevisionStatus } from './stack-status.js';

const NAMED_SERVICES_MAX = 3;
const VERBS = { update: 'changes', create: 'adds', remove: 'removes' } as const;

/**
 * `history` has the revisions, newest first. The option `keep` leaves the previous list of changes visible while the
 * next one loads.
 */
export function StackRevisionsCard({
  stack,
  history,
}: {
  stack: string;
  history: CallState<CallItem<'stack.revisions'>>;
}) {
  const last = history.data?.revisions[0]?.number;
  const { data: changes } = useServerCall('stack.changes', last === undefined ? null : { stack, last }, { keep: true });
  return (
    <Card title="Revisions" isFlush>
      <WithResponse response={history}>
        {({ revisions }) =>
          revisions.length === 0 ? (
            <EmptyState icon={History} title="No revisions yet">
              <p>The history begins with the next deploy that changes something.</p>
            </EmptyState>
          ) : (
            <ul class="stacks-revisions">
              {revisions.map((revision) => (
                <RevisionItem
                  key={revision.number}
                  stack={stack}
                  revision={revision}
                  changes={changes?.find(({ number }) => number === revision.number)?.changes}
                  hasPrevious={revision.number === 1 || revisions.some(({ number }) => number === revision.number - 1)}
                  isLast={revision.number === last}
                />
              ))}
            </ul>
          )
        }
      </WithResponse>
    </Card>
  );
}

interface RevisionItemProps {
  stack: string;
  revision: StackRevisionSummary;
  /** Whether the state before this revision is known, so that the two can be compared. */
  hasPrevious: boolean;
  isLast: boolean;
}

function RevisionItem({
  changes,
  ...props
}: RevisionItemProps & { changes: readonly StackServiceChange[] | undefined }) {
  const { stack, revision } = props;
  const { commit } = revision;
  const isNamedAfterCommit = commit !== undefined && revision.name.startsWith(commit.id);
  const isOpen = getQueryParam('revision') === String(revision.number);
  return (
    <li>
      <button
        type="button"
        aria-expanded={isOpen}
        onClick={() => setQueryParams({ revision: isOpen ? '' : revision.number })}
      >
        <ChevronRight />
        <span class="stacks-number">
          <span class="unseen">Revision </span>
          {revision.number}
        </span>
        <span class="clip" title={revision.name}>
          {commit && isNamedAfterCommit ? (
            <CommitLine commit={commit} />
          ) : (
            revision.name || describeRevisionOrigin(revision)
          )}
        </span>
        <StatusBadge {...getStackRevisionStatus(revision)} />
        {commit && !isNamedAfterCommit && (
          <span class="stacks-summary small clip">
            <CommitLine commit={commit} />
          </span>
        )}
        <span class="stacks-summary soft small clip">
          {revision.name && `${describeRevisionOrigin(revision)}, `}
          <RelativeTime time={revision.createdAt} />
          {changes && ` · ${describeChanges(stack, changes)}`}
        </span>
        {revision.state === 'faulty' && !isOpen && (
          <span class="stacks-summary small">
            <Sentence text={revision.message} />
          </span>
        )}
      </button>
      {isOpen && <RevisionDetails {...props} />}
    </li>
  );
}

/** Returns "changes web, api; adds cache". */
function describeChanges(stack: string, changes: readonly StackServiceChange[]): string {
  const parts = Object.entries(VERBS).flatMap(([verb, word]) => {
    const names = changes.filter((change) => change.verb === verb).map(({ name }) => stripStackPrefix(stack, name));
    return names.length === 0 ? [] : `${word} ${formatShortList(names, NAMED_SERVICES_MAX)}`;
  });
  return parts.join('; ') || 'no differences';
}

function RevisionDetails({ stack, revision: { number, message, commit }, hasPrevious, isLast }: RevisionItemProps) {
  const [comparesWithCurrent, setComparesWithCurrent] = useState(!hasPrevious);
  const diff = useServerCall(
    'stack.diff',
    comparesWithCurrent ? { stack, from: number, to: null } : { stack, from: number - 1, to: number },
  );
  const comparisons = [...(hasPrevious ? [[false, 'What it changed'] as const] : []), [true, 'Changed since'] as const];
  return (
    <div class="stacks-opened column">
      {commit && (
        <p class="stacks-follow">
          <CommitLine commit={commit} />
        </p>
      )}
      {message && <pre class="output">{message}</pre>}
      <div class="row">
        <SegmentedControl
          label="Differences"
          value={comparesWithCurrent}
          options={comparisons}
          onChange={setComparesWithCurrent}
        />
        {!isLast && (
          <ActionButton icon={Undo2} action={{ kind: 'roll-back-stack', stack, revision: number }}>
            Return to this one
          </ActionButton>
        )}
      </div>
      <WithResponse response={diff} lines={2}>
        {(services) =>
          services.length === 0 ? (
            <p class="soft">No differences.</p>
          ) : (
            services.map((service) => <ServiceDiff key={service.name} stack={stack} {...service} />)
          )
        }
      </WithResponse>
    </div>
  );
}

function ServiceDiff({ stack, verb, name, differences }: CallItem<'stack.diff'>[number] & { stack: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class="column tight">
      <div class="row">
        <span class="name">{stripStackPrefix(stack, name)}</span>
        {verb !== 'update' && <Tag>{verb === 'create' ? 'added' : 'removed'}</Tag>}
      </div>
      {verb === 'update' && <Differences differences={differences} />}
      {verb === 'create' && (
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary class="soft small">{formatCount(differences.length, 'setting')}</summary>
          {isOpen && <Differences differences={differences} />}
        </details>
      )}
    </div>
  );
}
