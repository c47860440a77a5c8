/**
 * Tells the containers that a node has created from all others. A label proves nothing, since a container also has those
 * of its image. But no image sets a name, and the names of tasks, which users choose in part, have a form of their own.
 */
import { newId } from '../lib/id.js';
import type { Random } from '../lib/random.js';
import type { EngineClient } from './client.js';
import { TASK_LABEL } from './labels.js';

/** A container as our engine interface describes it, or as the Docker API lists it. */
export type AnyContainer =
  | { name: string; labels: Readonly<Record<string, string>> }
  | { Names: readonly string[] | null; Labels: Readonly<Record<string, string>> | null };

/** Shows the engine's options for logs and ulimits. */
export const LOG_PROBE = 'swarm-log-probe';

const HELPERS = {
  probe: new RegExp(`^${LOG_PROBE}$`),
  /** Holds a volume during a copy. When that is complete, it is named after the copy's volume. */
  placeholder: /^(swarm-placeholder|copy)-[0-9a-z]{25}(-complete)?$/,
  restic: /^swarm-restic-\w+-\w+$/,
  loader: /^swarm-load-\w+$/,
  proxy: /^swarm-proxy\.\d+\.\w+$/,
};

export type OwnKind = 'task' | keyof typeof HELPERS;
type NeverStarted = 'placeholder';

/** Of such a container, only the labels that its kind sets itself are true. */
export function ownKindOf(container: AnyContainer): OwnKind | undefined {
  const [name, labels] =
    'name' in container ? [container.name, container.labels] : [ownName(container.Names), container.Labels];
  const taskId = /.\.[^.]+\.([^.]+)$/.exec(name)?.[1];
  if (taskId !== undefined && taskId === labels?.[TASK_LABEL]) return 'task';
  return (Object.keys(HELPERS) as (keyof typeof HELPERS)[]).find((kind) => HELPERS[kind].test(name));
}

export const isOfTask = (container: AnyContainer): boolean => ownKindOf(container) === 'task';

export const newName = (kind: NeverStarted, random: Random): string => `swarm-${kind}-${newId(random)}`;

/** The engine also lists the names under which linked containers know it, such as "/web/db". */
export const ownName = (names: readonly string[] | null): string =>
  names?.find((name) => name.lastIndexOf('/') === 0)?.slice(1) ?? '';

export interface ListedContainer {
  Id: string;
  Names: string[];
  Labels: Record<string, string>;
  ImageID: string;
  /** "created": it has never run. */
  State: string;
}

/**
 * Whether it is our container of this kind, which has this label. Versions before 0.10.0 gave these no names. Such a one
 * counts if it has never run, and its image is there to show that the label is not the image's.
 */
export async function isOwn(
  engine: Pick<EngineClient, 'find'>,
  container: ListedContainer,
  { kind, label }: { kind?: NeverStarted; label: string },
): Promise<boolean> {
  if (!(label in container.Labels)) return false;
  const named = ownKindOf(container);
  if (named !== undefined || container.State !== 'created') return kind !== undefined && named === kind;
  const image = await engine.find<{ Config?: { Labels?: object | null } | null }>(`/images/${container.ImageID}/json`);
  return image !== undefined && !(label in (image.Config?.Labels ?? {}));
}
