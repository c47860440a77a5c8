/** Calls from a manager to a node about the standby of a PostgreSQL database. */
import type { ContainerExecRequest } from './backup.js';

/** The exit code of a command whose precondition does not hold, and never will. */
export const REFUSED_EXIT_CODE = 76;

export interface StandbyCalls {
  /**
   * Runs `promotion` in the standby's task, and replaces `volume` with the standby's volume `clone`. The volume gets
   * `mark`, the id of the authoritative copy. Previous data is set aside, as by `staging-adopt`. The call is
   * idempotent, so it can be retried after any interruption. `refused` means that the command has refused, or that the
   * volume's mark has already reached that epoch (the number of the primary).
   */
  'standby-promote': {
    request: {
      volume: string;
      labels: Record<string, string>;
      clone: string;
      mark: string;
      promotion: ContainerExecRequest;
    };
    result: { setAside: string } | { refused: true };
  };
}
