/** The calls with which managers ask a node about one of its running tasks. */
export interface NodeTaskCalls {
  /** `isSilent`: the container runs, and has no TCP port that another container could connect to. */
  'task-listens': { request: { containerId: string }; result: { isSilent: boolean } };
}
