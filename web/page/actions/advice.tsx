/** Renders the cluster's advice. A command that the user can run here becomes a button. */
import { Sentence } from '../ui/text.js';
import { isActionAllowed, proposedAction } from './action-button.js';
import { findCommandAction, type CommandAction } from './command-actions.js';

/** `nearby`: a button that is shown with the advice. The advice names it, instead of repeating it. */
export function AdviceText({ text, nearby }: { text: string; nearby?: CommandAction | undefined }) {
  const renderCommand = (command: string) => {
    const found = findCommandAction(command);
    if (!found || !isActionAllowed(found.action)) return undefined;
    if (found.action.kind === nearby?.action.kind) return <strong>{nearby.label}</strong>;
    return (
      <button type="button" class="inline-action" onClick={() => (proposedAction.value = found.action)}>
        {found.label}
      </button>
    );
  };
  return <Sentence text={text} renderCommand={renderCommand} />;
}
