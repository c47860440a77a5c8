import { hasCode } from '../lib/errors.js';

/** The exit codes of `swarm`, on which scripts rely. */
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes] | ProgramExitCode;
/** The exit code of a program in a container, which `exec` and `attach` return. */
export type ProgramExitCode = number & { readonly isOfProgram: true };
export const toProgramExitCode = (code: number): ProgramExitCode => code as ProgramExitCode;

export const exitCodes = {
  /** Success. If the command waited for a change, the change has converged. */
  done: 0,
  /** Refused, unreachable, wrong usage, or a change that failed. */
  failed: 1,
  /** Nothing has failed, but canaries wait for a promotion. */
  awaitsPromotion: 3,
  /**
   * The connection to a program in a container broke, and the program may still run. Docker uses this code for its own
   * failures.
   */
  broken: 125,
  /** Ctrl-C during a wait. The change continues in the background. (128 + SIGINT, as in shells.) */
  interrupted: 130,
} as const;

/**
 * Returns the exit code for an error that ends a command. RUN_FAILED means that a one-off command in a container did
 * not start, or ended without an exit code.
 */
export function getErrorExitCode(error: unknown): ExitCode {
  if (hasCode(error, 'CONNECTION_LOST') || hasCode(error, 'RUN_FAILED')) return exitCodes.broken;
  return hasCode(error, 'CANCELLED') ? exitCodes.interrupted : exitCodes.failed;
}
