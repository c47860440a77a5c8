/** Renders the cluster's advice. A command that the user can run here becomes a button, and a flag its option. */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { SentencePart } from '../ui/sentence-parts.js';
import { Sentence } from '../ui/text.js';
import { isActionAllowed, proposedAction } from './action-button.js';
import { findCommandAction, type CommandAction } from './command-actions.js';

/**
 * Set while a dialog shows a plan: the labels of its options, by flag. Advice then only names buttons, since another
 * action would replace the dialog.
 */
export const PlanOptions = createContext<Readonly<Record<string, string>> | undefined>(undefined);

interface AdviceProps {
  text: string;
  stop?: string;
  /** A button that is shown with the advice. The advice names it, instead of repeating it. */
  nearby?: CommandAction | undefined;
}

export function AdviceText({ nearby, ...sentence }: AdviceProps) {
  const options = useContext(PlanOptions);
  const renderControl = (part: SentencePart) => {
    if ('flag' in part) return options?.[part.flag] === undefined ? undefined : <strong>{options[part.flag]}</strong>;
    const found = 'command' in part ? findCommandAction(part.command) : undefined;
    if (!found || !isActionAllowed(found.action)) return undefined;
    if (found.action.kind === nearby?.action.kind) return <strong>{nearby.label}</strong>;
    if (options) return <strong>{found.label}</strong>;
    return (
      <button type="button" class="inline-action" onClick={() => (proposedAction.value = found.action)}>
        {found.label}
      </button>
    );
  };
  return <Sentence {...sentence} renderControl={renderControl} />;
}
