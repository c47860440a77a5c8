/**
 * The result that a mutating command prints with `--format json`: exactly one JSON object, however the command ends.
 */
import { messageOf, SwarmError, swarmError } from '../lib/errors.js';
import { exitCodes, type ExitCode } from './exit-codes.js';

type Status = 'succeeded' | 'planned' | 'running' | 'awaits_promotion' | 'interrupted' | 'failed';

/**
 * `status` is set by a command that exits with 0 without having seen its change succeed, as in a dry run or with
 * --detach.
 */
type Fields = { status?: 'planned' | 'running'; warnings?: readonly string[] } & Record<string, unknown>;

export class CommandResult {
  /** Whether the command line has `--format json`. */
  isAsked = false;
  #fields: Fields = {};
  readonly #warnings = new Set<string>();
  #error: unknown;

  add(fields: Fields): void {
    this.#fields = { ...this.#fields, ...fields };
  }
  addWarnings(warnings: readonly string[]): void {
    for (const warning of warnings) this.#warnings.add(warning);
  }
  /** Keeps only the first error, which is the cause. Later errors, such as that of a rollback, are consequences. */
  addError(error: unknown): void {
    this.#error ??= error;
  }

  render(exitCode: ExitCode): string {
    const status = this.#statusOf(exitCode);
    const { status: _, warnings: own = [], ...fields } = this.#fields;
    const warnings = [...new Set([...this.#warnings, ...own])];
    const cause = this.#error;
    const { code, message, retryable } =
      cause instanceof SwarmError ? cause : swarmError('INTERNAL', { detail: messageOf(cause) });
    return `${JSON.stringify({ status, ...fields, warnings, ...(status === 'failed' && { error: { code, message, retryable } }) })}\n`;
  }

  #statusOf(exitCode: ExitCode): Status {
    if (exitCode === exitCodes.done) return this.#fields.status ?? 'succeeded';
    if (exitCode === exitCodes.awaitsPromotion) return 'awaits_promotion';
    return exitCode === exitCodes.interrupted ? 'interrupted' : 'failed';
  }
}
