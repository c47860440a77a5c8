import { lazy } from '../ui/lazy.js';
import { isActionAllowed, proposedAction } from './action-button.js';
import { ResultToastRegion } from './confirmation.js';

/** Loaded on first use. With `isSilent`, no placeholder is shown while it loads. */
const ActionDialog = lazy(async () => (await import('./dialog.js')).ActionDialog, { isSilent: true });

/** Renders the dialog of the proposed action, and the toast with the result of the last action. */
export function ActionHost() {
  const action = proposedAction.value;
  return (
    <>
      {action && isActionAllowed(action) && (
        <ActionDialog key={JSON.stringify(action)} action={action} onClose={() => (proposedAction.value = undefined)} />
      )}
      <ResultToastRegion />
    </>
  );
}
