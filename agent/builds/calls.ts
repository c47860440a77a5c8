/** Prepares this node for a build that the leader runs on its engine, and cleans up afterwards. */
import type { EngineClient } from '../../engine/client.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { MemoryGate } from '../memory-gate.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { trimBuildCache } from './cache.js';
import { BUILD_CGROUP, createBuildCgroup, hasBuildCgroup, removeBuildCgroup } from './cgroup.js';

/** Below this, no compiler starts, and the engine would refuse a limit of a few megabytes. */
const MEMORY_BYTES_MIN = 64 * 1024 * 1024;

export function createBuildHandlers(
  engine: EngineClient,
  { memoryGate, clock, log }: { memoryGate: MemoryGate; clock: Clock; log: Log },
): NodeCallHandlers<'build-begin' | 'build-end'> {
  /** By stack, what ends its build here. */
  const builds = new Map<string, Cancel>();
  let isTrimDue = false;
  return {
    'build-begin': async ({ stack, usesBuildKit }, { signal }) => {
      // A leader that is lost during a build does not report its end.
      builds.get(stack)?.();
      const leave = await memoryGate.enter({ signal });
      const end = (): void => {
        cancelTimeout();
        leave();
        builds.delete(stack);
      };
      const cancelTimeout = clock.after(limits.follow_deploy_ms, end);
      const isFirst = builds.size === 0;
      builds.set(stack, end);
      const memoryBytes = Math.max(
        MEMORY_BYTES_MIN,
        Math.round(limits.build_memory_ratio * memoryGate.readAvailableBytes()),
      );
      if (!usesBuildKit || !(await honorsCgroupParent(engine))) return { memoryBytes };
      try {
        // All builds share the limit. A lower one would kill the build that has used the memory.
        if (isFirst || !hasBuildCgroup()) await createBuildCgroup(memoryBytes);
        return { memoryBytes, cgroupParent: BUILD_CGROUP };
      } catch (error) {
        log.warn({ reason: getErrorMessage(error) }, 'cannot create the cgroup that limits builds');
        return { memoryBytes };
      }
    },
    'build-end': async ({ stack, usesBuildKit, hasBuilt }) => {
      builds.get(stack)?.();
      isTrimDue ||= hasBuilt;
      // The unnamed images of another build would count as cache.
      if (builds.size > 0) return {};
      if (usesBuildKit)
        await removeBuildCgroup().catch((error: unknown) =>
          log.info({ reason: getErrorMessage(error) }, 'the cgroup of builds stays until the next build'),
        );
      if (!isTrimDue) return {};
      isTrimDue = false;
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
