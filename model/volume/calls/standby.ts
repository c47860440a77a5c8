/** Calls from a manager to a node about the standby of a PostgreSQL database. */
import type { ContainerExecRequest } from './backup.js';

/** The exit code of a command whose precondition does not hold, and never will. */
export const REFUSED_EXIT_CODE = 76;

export interface StandbyCalls {
  /**
   * Promotes the standby to primary. The node runs the command `promotion` in the standby's task, and then replaces the
   * data of the database's `volume` with that of the standby's own volume, `clone`. The previous data is kept as
   * another volume, whose name is returned in `setAside`. The call is idempotent, so it can be retried after any
   * interruption.
   *
   * The volume gets `mark`: an id stored beside the files, which identifies the true copy. It includes an epoch, which
   * rises with each new primary. The result is `refused` if the clone is gone or cannot be marked, if the command exits
   * with REFUSED_EXIT_CODE, or if the volume's mark already has that epoch or a higher one.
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
