/**
 * The result that a mutating command prints with `--format json`: exactly one JSON object, however the command ends.
 */
import { getErrorMessage, SwarmError, swarmError } from '../lib/errors.js';
import { listAskedQuestions } from '../model/questions/question.js';
import { exitCodes, type ExitCode } from './exit-codes.js';

/** 'awaits_promotion': canaries run, and the update waits until a user promotes them. */
type ResultStatus = 'succeeded' | 'planned' | 'running' | 'awaits_promotion' | 'interrupted' | 'failed';

/**
 * `status` is set by a command that exits with 0 without having seen its change succeed, as in a dry run or with
 * --detach.
 */
type ResultFields = { status?: 'planned' | 'running'; warnings?: readonly string[] } & Record<string, unknown>;

export class CommandResult {
  /** Whether the command line has `--format json`. */
  isJsonRequested = false;
  #fields: ResultFields = {};
  readonly #warnings = new Set<string>();
  #error: unknown;

  add(fields: ResultFields): void {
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
    const status = this.#getStatus(exitCode);
    const { status: _, warnings: fieldWarnings = [], ...fields } = this.#fields;
    const warnings = [...new Set([...this.#warnings, ...fieldWarnings])];
    const cause = this.#error;
    const { code, message, retryable } =
      cause instanceof SwarmError ? cause : swarmError('INTERNAL', { detail: getErrorMessage(cause) });
    const questions = listAskedQuestions(cause);
    const failure = { error: { code, message, retryable }, ...(questions.length > 0 && { questions }) };
    return `${JSON.stringify({ status, ...fields, warnings, ...(status === 'failed' && failure) })}\n`;
  }

  #getStatus(exitCode: ExitCode): ResultStatus {
    if (exitCode === exitCodes.done) return this.#fields.status ?? 'succeeded';
    if (exitCode === exitCodes.awaitsPromotion) return 'awaits_promotion';
    return exitCode === exitCodes.interrupted ? 'interrupted' : 'failed';
  }
}
