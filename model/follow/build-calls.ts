/** Calls from the leader to the node that builds the images of a commit. The build itself uses the Docker API. */

/** What keeps a build from hurting the tasks of its node. */
export interface BuildLimits {
  memoryBytes: number;
  /** BuildKit has no flags for limits, so the node has put them on this cgroup. Unset: it could not, or need not. */
  cgroupParent?: string;
}

/** Several stacks may build at once, but each only one commit. */
export interface BuildCalls {
  'build-begin': { request: { stack: string; usesBuildKit: boolean }; result: BuildLimits };
  /** With `hasBuilt`, the node's last build also trims its build cache. */
  'build-end': { request: { stack: string; usesBuildKit: boolean; hasBuilt: boolean }; result: object };
}

/** The lowest weight that the kernel has, in the unit of cgroup v1. A task has 1024. */
export const BUILD_CPU_SHARES = 2;
