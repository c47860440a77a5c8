/** Calls from a manager to a node about the standby of a PostgreSQL database. */
import type { ContainerExecRequest } from './backup.js';

/** The exit code of a command whose precondition does not hold, and never will. */
export const REFUSED_EXIT_CODE = 76;

export interface StandbyCalls {
  /**
   * Promotes the standby to primary: runs the command `promotion` in the standby's task, and replaces the data of
   * `volume` with that of the standby's own volume, `clone`. Previous data is kept as another volume, whose name is
   * returned in `setAside`. The call is idempotent, so it can be retried after any interruption.
   *
   * The volume gets `mark`: an id stored beside the files, which identifies the authoritative copy, and includes a
   * number that rises with each new primary. `refused` means that the clone is gone or cannot be marked, that the
   * command has exited with REFUSED_EXIT_CODE, or that the volume's mark already has that number or a higher one.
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
