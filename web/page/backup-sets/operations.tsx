/** Shows the backups, restores and restore tests of stacks that are in progress. */
import type { SetOperation } from '../../protocol/backup-sets.js';
import { ActionButton } from '../actions/act.js';
import { UnderWay } from '../volumes/operations.js';

const subjectOf = ({ kind, stack, source }: SetOperation): string =>
  kind === 'test' ? `of ${source}` : stack === source ? stack : `${source} as ${stack}`;

export const SetsUnderWay = ({ operations }: { operations: readonly SetOperation[] }) => (
  <>
    {operations.map((operation) => (
      <UnderWay key={operation.id} operation={operation} subject={subjectOf(operation)}>
        {operation.isCancellable && (
          <ActionButton
            label={`Cancel the ${operation.kind} of ${operation.stack}`}
            action={{ kind: 'cancel-stack-operation', stack: operation.stack, operation: operation.id }}
          >
            Cancel
          </ActionButton>
        )}
      </UnderWay>
    ))}
  </>
);
