/** A volume belongs to the stack that has created it. Managers and nodes share these rules. Pure. */
import { coversStack } from '../../lib/stack-patterns.js';
import type { Confinement, Service, ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { howToShare } from './confinement.js';

export interface MountedVolume {
  name: string;
  /** As the specification writes it, perhaps with a template. */
  source: string;
  /** The stack that has created it. "": none is known. */
  creator: string;
}

/** Names the stack of data that was set aside. With the stack's own label, it would count as one of its volumes. */
export const ASIDE_STACK_LABEL = 'com.docker.swarm.set-aside-from-stack';

/** Returns the stack in the labels of an engine's volume, or "". */
export const readCreator = (labels: Record<string, string> | null | undefined): string =>
  labels?.[STACK_LABEL] ?? labels?.[ASIDE_STACK_LABEL] ?? '';

export const listVolumeSources = ({ task_template }: ServiceSpec): string[] =>
  task_template.container_spec.mounts.flatMap(({ type, source }) => (type === 'volume' && source ? source : []));

/**
 * Returns the sources that the service keeps, whoever has created their volumes: an administrator has mounted them, or
 * a holder before feature level 21.
 */
export function listInheritedVolumes(stored: Service | undefined): string[] {
  if (!stored) return [];
  const { confinement, spec } = stored;
  return confinement?.stacks.length ? confinement.inherited_volumes : [...new Set(listVolumeSources(spec))];
}

/** Whether the volume is of a stack that is not the service's, nor its holder's, and nobody has allowed it. */
export function isForeignVolume(
  { name, source, creator }: MountedVolume,
  confinement: Confinement | null,
  serviceLabels: Record<string, string>,
): boolean {
  if (!confinement?.stacks.length || creator === '') return false;
  // The copy that a restore makes of a stack has the confinements of the original.
  if (creator === serviceLabels[STACK_LABEL] || coversStack(confinement.stacks, creator)) return false;
  return ![...confinement.volumes, ...confinement.inherited_volumes].some((each) => each === name || each === source);
}

export const explainForeignVolume = (
  subject: string,
  { name, creator }: Omit<MountedVolume, 'source'>,
): { why: string; remedy: string } => ({
  why: `${subject} mounts the volume ${name}, which the stack ${creator} has created`,
  remedy: `Give the volume another name. ${howToShare('volume', name)}`,
});

/** Whether a stack file would give this name to a volume of the stack. */
export const isNamedAfter = (volume: string, stack: string | undefined): stack is string =>
  Boolean(stack) && volume.startsWith(`${stack}_`);

/** Returns the labels for a copy of a volume. Under a name of another stack, the copy is meant for that one. */
export function relabelCopy(labels: Record<string, string>, from: string, to: string): Record<string, string> {
  const { [STACK_LABEL]: _stack, [ASIDE_STACK_LABEL]: _aside, ...others } = labels;
  return from === to || isNamedAfter(to, readCreator(labels)) ? labels : others;
}
