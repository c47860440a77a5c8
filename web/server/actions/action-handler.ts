/**
 * The interface that each kind of web UI action implements, and helpers for building plans. A plan shows the user what
 * an action would change before it runs.
 */
import * as v from 'valibot';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { WebUiAction, ActionByKind, PlannedChange, ActionResult, ActionPlan } from '../../protocol/actions.js';
import type { WebUiCallContext } from '../context.js';
import type { InputSchema } from '../call-handler.js';
import { computeBasis } from './basis.js';

/**
 * `run` stores the changes that `plan` shows. It overwrites an object only if that object has not changed since it was
 * read for the plan.
 */
export interface PreparedAction {
  plan: ActionPlan;
  run(): Promise<ActionResult>;
}

export interface ActionHandler<TAction> {
  schema: InputSchema<TAction>;
  /**
   * Plans the action without changing anything. Throws the error that the action would fail with, as far as that can be
   * predicted.
   */
  prepare(action: TAction, context: WebUiCallContext): Promise<PreparedAction>;
}

export type ActionHandlers<Names extends WebUiAction['kind']> = { [Name in Names]: ActionHandler<ActionByKind<Name>> };

/** A schema for text that a user types or pastes. The text is trimmed, and may be empty. */
export const createTextSchema = (maxLength: number): InputSchema<string> =>
  v.pipe(v.string(), v.maxLength(maxLength), v.trim());

export const revisionSchema = v.exactOptional(v.pipe(v.number(), v.safeInteger(), v.minValue(1)));

export const formatSwarmCommand = (...args: readonly (string | number)[]): string =>
  ['swarm', ...args.map((arg) => shellQuote(String(arg)))].join(' ');

/** Returns "2026-01-02 15:04:05 UTC". */
export const formatUtcTime = (time: string): string => `${time.slice(0, 19).replace('T', ' ')} UTC`;

export function createChange(
  verb: PlannedChange['verb'],
  kind: string,
  name: string,
  overrides: Partial<PlannedChange> = {},
): PlannedChange {
  return { verb, kind, name, why: '', differences: [], effects: [], ...overrides };
}

/**
 * `basisInputs` is the state that the plan depends on. The plan carries a hash of it (`basis`), and the action is
 * refused if that state changes before it runs.
 */
export function createPlan(
  command: string,
  basisInputs: unknown,
  parts: Partial<Omit<ActionPlan, 'command' | 'basis'>>,
): ActionPlan {
  return {
    command,
    losses: [],
    downtimes: [],
    changes: [],
    notes: [],
    warnings: [],
    isNothing: false,
    ...parts,
    basis: computeBasis([command, basisInputs]),
  };
}

/**
 * For an action that would change nothing. `message` says that the cluster is already in the requested state. Such a
 * plan depends on no state, so its basis is computed from the constant 'needless'.
 */
export const createNoOpAction = (
  command: string,
  message: string,
  warnings: readonly string[] = [],
): PreparedAction => ({
  plan: createPlan(command, 'needless', { isNothing: true, notes: [message], warnings: [...warnings] }),
  run: () => Promise.resolve({ text: message }),
});
