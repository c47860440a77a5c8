/**
 * Shows the progress and the results of data operations, such as moves, backups and restores, for volumes and for whole
 * stacks.
 */
import type { ComponentChildren } from 'preact';
import type { Operation, VolumeDetail } from '../../protocol/volumes.js';
import { Card } from '../ui/layout.js';
import { Meter, Notice, Status, Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Ago, Sentence } from '../ui/text.js';
import type { Standing } from '../ui/tone.js';
import { OPERATIONS } from './parts.js';

interface UnderWayProps {
  operation: Operation;
  /** The text after the verb, such as "shop" in "Restoring shop". */
  subject?: string;
  /** Buttons for the operation, such as Cancel. */
  children?: ComponentChildren;
}

export const UnderWay = ({ operation: { kind, text, share, requestedAt }, subject, children }: UnderWayProps) => (
  <Notice tone="busy">
    <div class="column tight">
      <div class="row">
        <strong>
          {OPERATIONS[kind].doing} {subject}
        </strong>
        <span>{text}</span>
        <span class="push soft small">
          started <Ago time={requestedAt} />
        </span>
        {children}
      </div>
      <Meter label={text} share={share ?? 0} tone="busy" />
    </div>
  </Notice>
);

const RESULTS: Record<Operation['state'], Standing> = {
  running: { tone: 'busy', word: 'Under way' },
  succeeded: { tone: 'good', word: 'Succeeded' },
  suspect: { tone: 'warn', word: 'Suspect' },
  failed: { tone: 'warn', word: 'Failed' },
  cancelled: { tone: 'idle', word: 'Cancelled' },
};

const outcomeOf = ({ text }: Operation) =>
  text && (
    <span class="soft">
      <Sentence text={text} />
    </span>
  );

const HISTORY: Column<Operation>[] = [
  {
    header: 'Operation',
    cell: ({ kind, automatic }) => (
      <div class="row">
        <span class="name">{OPERATIONS[kind].noun}</span>
        {automatic && <Tag>automatic</Tag>}
      </div>
    ),
  },
  { header: 'Result', cell: ({ state }) => <Status {...RESULTS[state]} /> },
  { header: 'Started', class: 'number soft', cell: ({ requestedAt }) => <Ago time={requestedAt} /> },
];

export const History = ({ operations, ...paging }: { operations: readonly Operation[]; most?: number }) =>
  operations.length > 0 ? (
    <Card title="Last operations" isFlush>
      <Table
        label="Last operations"
        columns={HISTORY}
        rows={operations}
        keyOf={({ id }) => id}
        noteOf={outcomeOf}
        {...paging}
      />
    </Card>
  ) : null;

export function Tested({ testedAt, hasFailedTest }: Pick<VolumeDetail, 'testedAt' | 'hasFailedTest'>) {
  if (!hasFailedTest) return testedAt ? <Ago time={testedAt} /> : <>Never</>;
  return (
    <span class="row">
      <Status tone="warn" word="Failed" />
      {testedAt && (
        <span class="soft">
          The last good test was <Ago time={testedAt} />
        </span>
      )}
    </span>
  );
}
