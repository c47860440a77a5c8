/** Shows the backups, restores and restore tests of stacks that are in progress. */
import type { BackupSetOperation } from '../../protocol/backup-sets.js';
import { ActionButton } from '../actions/action-button.js';
import { OperationProgress } from '../volumes/operations.js';

/**
 * `source` is the stack that was backed up. `stack` differs from it if the backup is restored under another name, as a
 * copy or for a test.
 */
const formatOperationSubject = ({ kind, stack, source }: BackupSetOperation): string =>
  kind === 'test' ? `of ${source}` : stack === source ? stack : `${source} as ${stack}`;

export const RunningBackupSetOperations = ({ operations }: { operations: readonly BackupSetOperation[] }) => (
  <>
    {operations.map((operation) => (
      <OperationProgress key={operation.id} operation={operation} subject={formatOperationSubject(operation)}>
        {operation.isCancellable && (
          <ActionButton
            label={`Cancel the ${operation.kind} of ${operation.stack}`}
            action={{ kind: 'cancel-stack-operation', stack: operation.stack, operation: operation.id }}
          >
            Cancel
          </ActionButton>
        )}
      </OperationProgress>
    ))}
  </>
);
