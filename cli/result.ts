/** What a command that changes something prints with `--format json`: one object, however the command ends. */
import { messageOf, SwarmError, swarmError } from '../lib/errors.js';
import { exitCodes, type ExitCode } from './exit-codes.js';

type Status = 'succeeded' | 'planned' | 'running' | 'awaits_promotion' | 'interrupted' | 'failed';

/** `status`: for a command that exits with 0, but has not seen its change succeed. */
type Fields = { status?: 'planned' | 'running'; warnings?: readonly string[] } & Record<string, unknown>;

export class CommandResult {
  /** Whether the command line asks for it. */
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
  /** The first error is the cause. Later ones, such as that of a rollback, follow from it. */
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
