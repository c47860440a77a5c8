/** Prints warnings. Each has its reason in model/warnings/reasons.ts, and no other file may print that word. */
import type { Warning } from '../../model/warnings/warning.js';

export const formatWarning = (warning: Warning): string => `Warning: ${warning}`;

export function printWarning(io: { err(text: string): void }, warning: Warning): void {
  io.err(`${formatWarning(warning)}\n`);
}

/** For a risk that is shown together with the prompt whether to take it. */
export const formatPromptedRisk = (text: string): string => `Warning: ${text}`;
