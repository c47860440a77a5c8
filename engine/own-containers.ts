/**
 * Recognizes the containers that this node has created: those of tasks, and helper containers. A label alone proves
 * nothing, since a container inherits the labels of its image. So this goes by the container's name, which no image can
 * set. Users choose a part of a task container's name (SERVICE.SLOT.TASK_ID), but cannot make it match a helper's
 * pattern.
 */
import { generateId } from '../lib/id.js';
import type { Random } from '../lib/random.js';
import { TASK_LABEL } from './labels.js';

/** A container as our engine interface describes it, or as the Docker API lists it. */
export type AnyContainer =
  | { name: string; labels: Readonly<Record<string, string>> }
  | { Names: readonly string[] | null; Labels: Readonly<Record<string, string>> | null };

/** A helper container that reveals the engine's default log options and ulimits. */
export const LOG_PROBE_NAME = 'swarm-log-probe';

/**
 * The name patterns of the helper containers. `restic` runs the backup program, `loader` is a temporary copy of a
 * service's container that loads a backup, and `proxy` is the reverse proxy.
 */
const HELPER_NAME_PATTERNS = {
  probe: new RegExp(`^${LOG_PROBE_NAME}$`),
  /**
   * Never starts, and only mounts a volume while its data is copied. When the copy is complete, the container is
   * renamed after the new volume.
   */
  placeholder: /^(swarm-placeholder|copy)-[0-9a-z]{25}(-complete)?$/,
  restic: /^swarm-restic-\w+-\w+$/,
  loader: /^swarm-load-\w+$/,
  proxy: /^swarm-proxy\.\d+\.\w+$/,
};

export type OwnContainerKind = 'task' | keyof typeof HELPER_NAME_PATTERNS;
type NeverStartedKind = 'placeholder';

/**
 * Returns undefined for a foreign container. Even on our containers, trust only the labels that this kind sets itself.
 */
export function classifyOwnContainer(container: AnyContainer): OwnContainerKind | undefined {
  const [name, labels] =
    'name' in container ? [container.name, container.labels] : [getPrimaryName(container.Names), container.Labels];
  const taskId = /.\.[^.]+\.([^.]+)$/.exec(name)?.[1];
  if (taskId !== undefined && taskId === labels?.[TASK_LABEL]) return 'task';
  return (Object.keys(HELPER_NAME_PATTERNS) as (keyof typeof HELPER_NAME_PATTERNS)[]).find((kind) =>
    HELPER_NAME_PATTERNS[kind].test(name),
  );
}

export const isTaskContainer = (container: AnyContainer): boolean => classifyOwnContainer(container) === 'task';

export const generateHelperName = (kind: NeverStartedKind, random: Random): string =>
  `swarm-${kind}-${generateId(random)}`;

/** The engine also lists the aliases under which linked containers know a container, such as "/web/db". */
export const getPrimaryName = (names: readonly string[] | null): string =>
  names?.find((name) => name.lastIndexOf('/') === 0)?.slice(1) ?? '';

export interface ListedContainer {
  Id: string;
  Names: string[];
  Labels: Record<string, string>;
  ImageID: string;
  /** "created": it has never run. */
  State: string;
}
