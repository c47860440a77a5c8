/**
 * What a task's runner (the loop that executes the task on this node, one step at a time) knows about its container,
 * from the engine's events and from the responses to its own calls. A pure state machine: `applyWatchEvent` returns the
 * next state, and the other functions are queries.
 */
import { assertNever } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import type { ContainerDetails } from '../engine/engine.js';
import {
  onEventsMissed,
  onSeenExited,
  onSeenRunning,
  onOutsideSignal,
  INITIAL_OUTSIDE_STOP,
  type OutsideStop,
} from './outside-stop.js';
import type { ObservedContainer } from './step.js';

export interface ContainerWatch {
  /** The container's id. Undefined until there is a container, and kept after the container's removal. */
  readonly id: string | undefined;
  /** The result of the last inspection. 'unknown' means that the container must be inspected again. */
  readonly observed: ObservedContainer;
  /**
   * Whether a change was signalled since the current step began. A response that was already in flight may be older
   * than that change.
   */
  readonly isStale: boolean;
  /** From the engine's event, in case the container is removed before it can be inspected. */
  readonly exitCode: number | undefined;
  /** How long the engine took to answer the last inspection of the container. */
  readonly answeredIn: Millis;
  /**
   * The engine's events do not say who sent a signal. This is the assumed sender of the next one: the agent ('ours'),
   * or somebody else ('foreign').
   */
  readonly nextSignal: 'ours' | 'foreign';
  /**
   * Tracks whether somebody other than the agent may have stopped the container, and so may start it again, as `docker
   * restart` does. Its state 'ended' means that the container has exited after such a stop.
   */
  readonly outsideStop: OutsideStop;
  /** Whether an event has shown that somebody other than the agent has sent the container a signal. */
  readonly wasSignalled: boolean;
  /**
   * Whether the agent can remove the container's restart policy. `permanent` means that the engine has refused to
   * change it.
   */
  readonly restartPolicy: 'removable' | 'permanent';
}

export type ContainerWatchEvent =
  /** The engine has sent an event that says that the container has changed. */
  | { is: 'hint'; exitCode: number | undefined }
  | { is: 'events-missed' }
  | { is: 'signal'; signal: number | undefined }
  /** The runner is between two steps, so no response is in flight. */
  | { is: 'between-steps' }
  /** The runner is about to decide the next step of a task that is still assigned. */
  | { is: 'time'; now: Millis; monotonic: Millis }
  | { is: 'created'; container: ContainerDetails }
  | { is: 'inspected'; container: ContainerDetails; answeredIn: Millis }
  | { is: 'stop-sent' }
  | { is: 'stop-answered'; wasRunning: boolean }
  | { is: 'policy-change-refused' }
  /**
   * The last inspection is outdated: the runner has called the engine or has waited, and the container may have changed
   * meanwhile.
   */
  | { is: 'outdated' }
  | { is: 'removed' }
  | { is: 'not-found' };

const SIGKILL = 9;

/**
 * `id` is the container that the task had before its runner started, if any. Events of that container may have been
 * missed.
 */
export function createContainerWatch(id: string | undefined): ContainerWatch {
  return {
    id,
    observed: id === undefined ? 'absent' : 'unknown',
    isStale: false,
    exitCode: undefined,
    answeredIn: 0,
    nextSignal: 'foreign',
    outsideStop: id === undefined ? INITIAL_OUTSIDE_STOP : onEventsMissed(INITIAL_OUTSIDE_STOP),
    wasSignalled: false,
    restartPolicy: 'removable',
  };
}

export function applyWatchEvent(watch: ContainerWatch, event: ContainerWatchEvent): ContainerWatch {
  switch (event.is) {
    case 'hint':
      return { ...watch, isStale: true, exitCode: event.exitCode ?? watch.exitCode };
    case 'events-missed':
      return { ...watch, isStale: true, outsideStop: onEventsMissed(watch.outsideStop) };
    case 'signal':
      if (event.signal === SIGKILL) return watch; // no graceful stop begins with SIGKILL
      if (watch.nextSignal === 'ours') return { ...watch, nextSignal: 'foreign' };
      return { ...watch, outsideStop: onOutsideSignal(watch.outsideStop), wasSignalled: true };
    case 'between-steps':
      if (!watch.isStale) return watch;
      return { ...watch, isStale: false, observed: watch.id === undefined ? watch.observed : 'unknown' };
    case 'time': {
      const exited = findExitedContainer(watch);
      if (!exited) return watch;
      const exit = { monotonic: event.monotonic, age: event.now - exited.endedAt, answeredIn: watch.answeredIn };
      return { ...watch, outsideStop: onSeenExited(watch.outsideStop, exit) };
    }
    case 'created':
      return withContainer(watch, event.container);
    case 'inspected':
      return { ...withContainer(watch, event.container), answeredIn: event.answeredIn };
    case 'stop-sent':
      return { ...watch, nextSignal: 'ours' };
    case 'stop-answered': {
      // If the container had already exited, somebody else stopped it, perhaps with `docker restart`.
      const outsideStop = event.wasRunning ? watch.outsideStop : onOutsideSignal(watch.outsideStop);
      return { ...watch, observed: 'unknown', nextSignal: 'foreign', outsideStop };
    }
    case 'policy-change-refused':
      return { ...watch, restartPolicy: 'permanent' };
    case 'outdated':
      return { ...watch, observed: 'unknown' };
    case 'removed':
      return { ...watch, observed: 'absent' };
    case 'not-found':
      return { ...watch, observed: describeRemovedContainer(watch) };
    default:
      return assertNever(event);
  }
}

function withContainer(watch: ContainerWatch, container: ContainerDetails): ContainerWatch {
  const outsideStop = container.state === 'running' ? onSeenRunning(watch.outsideStop) : watch.outsideStop;
  return { ...watch, id: container.id, observed: container, outsideStop };
}

/** A container that was removed still counts as exited if an event gave its exit code. */
function describeRemovedContainer({ id, exitCode }: ContainerWatch): ObservedContainer {
  if (id === undefined || exitCode === undefined) return 'absent';
  return {
    id,
    labels: {},
    state: 'exited',
    pid: 0,
    hasRestartPolicy: false,
    endedAt: 0,
    endedWithEngine: false,
    exitCode,
    oomKilled: false,
    error: '',
    health: 'none',
    ports: [],
    addresses: [],
    tty: false,
  };
}

/** Returns the container as last seen, unless it is absent or must be inspected again. */
export const getLastSeenContainer = ({ observed }: ContainerWatch): ContainerDetails | undefined =>
  typeof observed === 'object' ? observed : undefined;

/** Returns the container if it exited while its engine kept running. */
function findExitedContainer(watch: ContainerWatch): ContainerDetails | undefined {
  const container = getLastSeenContainer(watch);
  return container?.state === 'exited' && !container.endedWithEngine ? container : undefined;
}

export const isUncertain = (watch: ContainerWatch): boolean => watch.isStale || watch.observed === 'unknown';

export const mayBeRunning = (watch: ContainerWatch): boolean =>
  watch.observed !== 'absent' && (isUncertain(watch) || getLastSeenContainer(watch)?.state === 'running');

export const hasRemovablePolicy = (watch: ContainerWatch): boolean =>
  getLastSeenContainer(watch)?.hasRestartPolicy === true && watch.restartPolicy === 'removable';

/**
 * Returns how much longer to wait for the exited container to start again, because its stop may be the first half of
 * somebody's `docker restart`. The wait ends at the monotonic time `returnsUntil`. Returns 0 if the exit is final, or
 * the container has not exited.
 */
export function getRemainingRestartWindow(watch: ContainerWatch, monotonic: Millis): Millis {
  const { outsideStop } = watch;
  return outsideStop.is === 'ended' && findExitedContainer(watch)
    ? Math.max(0, outsideStop.returnsUntil - monotonic)
    : 0;
}
