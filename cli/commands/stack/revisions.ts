/** Helpers for the commands that work with a stack's revision history. */
import { hasCode, swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { requireStackServices } from './load.js';

export function parseRevision(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw swarmError('INVALID_FIELD', {
    field: 'revision',
    value: text,
    expected: 'a number from "swarm stack history"',
  });
}

/**
 * Awaits `pending`. If that fails with NO_HISTORY and the stack does not exist at all, throws the clearer "nothing
 * found in stack" instead.
 */
export async function withStackExistenceCheck<Result>(
  app: App,
  stack: string,
  pending: Promise<Result>,
): Promise<Result> {
  try {
    return await pending;
  } catch (error) {
    if (hasCode(error, 'NO_HISTORY')) await requireStackServices(app, stack);
    throw error;
  }
}
