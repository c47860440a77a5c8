import type { ContainerCommand } from './backup.js';

/** The exit code of a command whose condition does not hold, and never will. */
export const REFUSED = 76;

export interface StandbyCalls {
  /**
   * Runs `promotion` in the standby's task, and gives its volume `clone` the place of `volume`, with `mark`. Former data
   * is set aside, as by `staging-adopt`. It can be repeated after any interruption. `refused`: the command has refused,
   * or the volume has such an epoch already.
   */
  'standby-promote': {
    request: {
      volume: string;
      labels: Record<string, string>;
      clone: string;
      mark: string;
      promotion: ContainerCommand;
    };
    result: { setAside: string } | { refused: true };
  };
}
