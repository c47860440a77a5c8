/** The rows and columns of `swarm stack history`. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { counted } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import { stateOf } from '../../model/revision/stack-history.js';
import type { StackRevision } from '../../proto/types.js';
import { changesOfRevision } from '../../stackfiles/plan/compare.js';
import { ellipsis, humanDuration } from '../../lib/human.js';
import type { Column } from './list.js';

interface Row {
  revision: StackRevision;
  /** The services that differ from the previous revision. Empty if the previous revision is no longer kept. */
  changes: string[];
}

const MARKS = { create: '+', remove: '-', update: '', unchanged: '' };
const CHANGES_MAX = 4;
const NAME_WIDTH = 30;
const MESSAGE_WIDTH = 50;

export function stackRevisionRows(revisions: readonly StackRevision[]): Row[] {
  return revisions.map((revision) => {
    const { stack } = revision;
    const diffs = changesOfRevision(revision, revisions) ?? [];
    const key = (name: string): string => (name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name);
    return { revision, changes: diffs.map(({ action, name }) => MARKS[action] + key(name)) };
  });
}

export function stackRevisionColumns(now: Millis, trunc: boolean): readonly Column<Row>[] {
  return [
    { key: 'Revision', header: 'REVISION', value: ({ revision }) => String(revision.number) },
    {
      key: 'CreatedSince',
      header: 'CREATED',
      value: ({ revision }) => `${humanDuration(now - parseTime(revision.created_at))} ago`,
    },
    { key: 'CreatedAt', header: 'CREATED AT', value: ({ revision }) => revision.created_at, extra: true },
    { key: 'EndedAt', header: 'ENDED AT', value: ({ revision }) => revision.ended_at, extra: true },
    { key: 'Author', header: 'AUTHOR', value: ({ revision }) => revision.author },
    { key: 'Cause', header: 'CAUSE', value: ({ revision }) => causeOf(revision) },
    { key: 'State', header: 'STATE', value: ({ revision }) => stateOf(revision) },
    {
      key: 'Changes',
      header: 'CHANGES',
      value: ({ changes }) => changes.join(', '),
      cell: ({ changes }) => someOf(changes, trunc ? CHANGES_MAX : Infinity),
    },
    {
      key: 'Name',
      header: 'RELEASE',
      value: ({ revision }) => revision.name,
      cell: ({ revision }) => (trunc ? ellipsis(revision.name, NAME_WIDTH) : revision.name),
    },
    {
      key: 'Message',
      header: 'MESSAGE',
      value: ({ revision }) => messageOf(revision),
      cell: ({ revision }) => (trunc ? ellipsis(messageOf(revision), MESSAGE_WIDTH) : messageOf(revision)),
    },
  ];
}

const messageOf = ({ fault, message, removal }: StackRevision): string =>
  removal && !removal.is_undone
    ? `a rollback can undo it for ${counted(removal.hours_left, 'hour')}`
    : (fault?.text ?? message);

function causeOf({ cause, restores, removal }: StackRevision): string {
  switch (cause) {
    case 'found':
      return removal ? 'removal' : 'found';
    case 'deployed':
      return 'deploy';
    case 'rolled_back':
      return restores === 0 ? 'rollback' : `rollback to ${restores}`;
  }
}
