/**
 * The ownership of volumes: a volume belongs to the stack that created it. A confined service (one that a user with the
 * limited role `deploy` has deployed) must not mount another stack's volume without permission. Managers and nodes
 * share these rules.
 */
import { coversStack } from '../../lib/stack-patterns.js';
import type { Confinement, Service, ServiceSpec, Volume } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import type { MissingRight } from './missing-rights.js';

export interface MountedVolume {
  name: string;
  /** As written in the specification, so it may contain a template. */
  source: string;
  /** The stack that created the volume, or "" if unknown. */
  creator: string;
}

/**
 * A restore or a move keeps the data that it replaces in a separate volume ("set aside"). This label names the stack on
 * such a volume. With the normal stack label, the volume would count as one of the stack's own volumes.
 */
export const ASIDE_STACK_LABEL = 'com.docker.swarm.set-aside-from-stack';

/** Returns the stack that created a volume, from the volume's labels in the engine, or "". */
export const getVolumeCreator = (labels: Record<string, string> | null | undefined): string =>
  labels?.[STACK_LABEL] ?? labels?.[ASIDE_STACK_LABEL] ?? '';

export const listVolumeSources = ({ task_template }: ServiceSpec): string[] =>
  task_template.container_spec.mounts.flatMap(({ type, source }) => (type === 'volume' && source ? source : []));

/**
 * Returns the volume sources that the service may keep mounting, whichever stack created them. These are the volumes
 * that it had before a user with the role `deploy` took it over, and those that an administrator has added since.
 */
export function listInheritedVolumes(stored: Service | undefined): string[] {
  if (!stored) return [];
  const { confinement, spec } = stored;
  return confinement?.inherited_volumes ?? [...new Set(listVolumeSources(spec))];
}

/**
 * Whether the volume belongs neither to the service's stack nor to a stack of the user who deployed the service, and no
 * administrator has allowed it.
 */
export function isForeignVolume(
  { name, source, creator }: MountedVolume,
  confinement: Confinement | null,
  serviceLabels: Record<string, string>,
): boolean {
  if (!confinement || creator === '') return false;
  // When a stack's backup is restored under another stack name, its services keep their `confinement`, whose `stacks`
  // may lack the new name.
  if (creator === serviceLabels[STACK_LABEL] || coversStack(confinement.stacks, creator)) return false;
  return ![...confinement.volumes, ...confinement.inherited_volumes].some(
    (allowed) => allowed === name || allowed === source,
  );
}

/** `records` are those of a service's name, which a service of another stack may have had before. */
export const listForeignAnonymousVolumes = (
  records: Iterable<Volume>,
  stack: string,
): Omit<MountedVolume, 'source'>[] =>
  [...records].flatMap(({ name, anonymous }) =>
    anonymous?.stack && anonymous.stack !== stack ? { name, creator: anonymous.stack } : [],
  );

export const describeForeignVolume = (
  subject: string,
  { name, creator }: Omit<MountedVolume, 'source'>,
): MissingRight => ({
  subject,
  text: `mounts the volume ${name}, which the stack ${creator} has created`,
  share: `volume:${name}`,
  remedy: 'Or give the volume another name',
});

/** Whether a stack file would give this name to a volume of the stack. */
export const hasStackPrefix = (volume: string, stack: string | undefined): stack is string =>
  Boolean(stack) && volume.startsWith(`${stack}_`);

/**
 * Returns the labels for a copy of a volume. If the copy's name lacks the prefix of the creating stack, the copy is
 * meant for another stack, and loses the stack labels.
 */
export function computeCopyLabels(labels: Record<string, string>, from: string, to: string): Record<string, string> {
  const { [STACK_LABEL]: _stack, [ASIDE_STACK_LABEL]: _aside, ...others } = labels;
  return from === to || hasStackPrefix(to, getVolumeCreator(labels)) ? labels : others;
}
