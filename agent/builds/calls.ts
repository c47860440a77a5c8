/** Prepares this node for a build that the leader runs on its engine, and cleans up afterwards. */
import type { EngineClient } from '../../engine/client.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { MemoryGate } from '../memory-gate.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { trimBuildCache } from './cache.js';
import { BUILD_CGROUP, createBuildCgroup, removeBuildCgroup } from './cgroup.js';

/** Below this, no compiler starts, and the engine would refuse a limit of a few megabytes. */
const MEMORY_BYTES_MIN = 64 * 1024 * 1024;

export function createBuildHandlers(
  engine: EngineClient,
  { memoryGate, clock, log }: { memoryGate: MemoryGate; clock: Clock; log: Log },
): NodeCallHandlers<'build-begin' | 'build-end'> {
  let leaveGate: Cancel | undefined;
  return {
    'build-begin': async ({ usesBuildKit }, { signal }) => {
      // The swarm builds one commit at a time. A leader that is lost during a build does not report its end.
      leaveGate?.();
      const leave = await memoryGate.enter({ isDeferrable: false, signal });
      const cancelTimeout = clock.after(limits.follow_deploy_ms, leave);
      leaveGate = () => {
        cancelTimeout();
        leave();
      };
      const memoryBytes = Math.max(
        MEMORY_BYTES_MIN,
        Math.round(limits.build_memory_ratio * memoryGate.readAvailableBytes()),
      );
      if (!usesBuildKit || !(await honorsCgroupParent(engine))) return { memoryBytes };
      try {
        await createBuildCgroup(memoryBytes);
        return { memoryBytes, cgroupParent: BUILD_CGROUP };
      } catch (error) {
        log.warn({ reason: getErrorMessage(error) }, 'cannot create the cgroup that limits builds');
        return { memoryBytes };
      }
    },
    'build-end': async ({ usesBuildKit, hasBuilt }) => {
      leaveGate?.();
      if (usesBuildKit)
        await removeBuildCgroup().catch((error: unknown) =>
          log.info({ reason: getErrorMessage(error) }, 'the cgroup of builds stays until the next build'),
        );
      if (hasBuilt)
        await trimBuildCache(engine, usesBuildKit).catch((error: unknown) => {
          throw swarmError('ENGINE_REFUSED', { action: 'trimming the build cache', detail: getErrorMessage(error) });
        });
      return {};
    },
  };
}

/** The BuildKit of an older engine ignores the cgroup that a build asks for. */
async function honorsCgroupParent(engine: EngineClient): Promise<boolean> {
  const { Version: version } = await engine.get<{ Version: string }>('/version');
  return parseInt(version, 10) >= 23;
}
