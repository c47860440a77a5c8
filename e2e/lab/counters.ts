/** What this process has done so far. The test runner reports the polls. */
export const counters = {
  spawns: 0,
  /** Checks of a wait that have started a process. Other checks cost next to nothing. */
  polls: 0,
};
