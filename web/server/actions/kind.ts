/**
 * The interface that each kind of web UI action implements, and helpers for building plans. A plan shows the user what
 * an action would change before it runs.
 */
import * as v from 'valibot';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { Action, ActionOf, Change, Outcome, Plan } from '../../protocol/actions.js';
import type { Context } from '../context.js';
import type { Shape } from '../row.js';
import { basisOf } from './basis.js';

/** `run` stores the changes that `plan` shows. It writes only over the object versions that were read for the plan. */
export interface Prepared {
  plan: Plan;
  run(): Promise<Outcome>;
}

export interface Kind<Asked> {
  shape: Shape<Asked>;
  /**
   * Plans the action without changing anything. Throws the error that the action would fail with, as far as that can be
   * predicted.
   */
  prepare(action: Asked, context: Context): Promise<Prepared>;
}

export type Kinds<Names extends Action['kind']> = { [Name in Names]: Kind<ActionOf<Name>> };

/** A schema for text that a user types or pastes. The text is trimmed, and may be empty. */
export const typed = (most: number): Shape<string> => v.pipe(v.string(), v.maxLength(most), v.trim());

export const revision = v.exactOptional(v.pipe(v.number(), v.safeInteger(), v.minValue(1)));

export const swarm = (...words: readonly (string | number)[]): string =>
  ['swarm', ...words.map((word) => shellQuote(String(word)))].join(' ');

/** Returns "2026-01-02 15:04:05 UTC". */
export const utcText = (time: string): string => `${time.slice(0, 19).replace('T', ' ')} UTC`;

export function change(verb: Change['verb'], kind: string, name: string, more: Partial<Change> = {}): Change {
  return { verb, kind, name, why: '', differences: [], effects: [], ...more };
}

/** `basisInputs` is the state that the plan depends on. The action is refused if that state changes before it runs. */
export function planOf(command: string, facts: unknown, parts: Partial<Omit<Plan, 'command' | 'basis'>>): Plan {
  return {
    command,
    changes: [],
    notes: [],
    warnings: [],
    isNothing: false,
    ...parts,
    basis: basisOf([command, facts]),
  };
}

/** For an action that would change nothing. `message` says that the cluster is already in the requested state. */
export const needless = (command: string, why: string, warnings: readonly string[] = []): Prepared => ({
  plan: planOf(command, 'needless', { isNothing: true, notes: [why], warnings: [...warnings] }),
  run: () => Promise.resolve({ text: why }),
});
