/**
 * Restrictions on the values of the variables that stack files and env files interpolate: their encoding, and the size
 * of their expansion. Pure.
 */
import { limits } from '../../lib/limits.js';

/**
 * Returns why a value from the command line or the shell cannot be used. Node.js has replaced each of its bytes that is
 * not UTF-8 by U+FFFD, so the original is lost.
 */
export const describeUndecodableValue = (name: string, value: string | undefined): string | undefined =>
  value?.includes('\ufffd') ? `the value of ${name} is not valid UTF-8: convert it, or encode it as base64` : undefined;

export const EXPANSION_EXCEEDED_MESSAGE = `variables expand to more than ${limits.expansion_characters_max} characters`;

/**
 * Counts the text that variables add. A few lines in which each value doubles the one before would expand to terabytes.
 */
export class ExpansionBudget {
  #remaining: number = limits.expansion_characters_max;

  get isExceeded(): boolean {
    return this.#remaining < 0;
  }
  /** Returns whether the text fits. */
  spend(characters: number): boolean {
    this.#remaining -= Math.max(0, characters);
    return !this.isExceeded;
  }
}
