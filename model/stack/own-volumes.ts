/** Decides which volumes are deleted together with a stack. In case of doubt, a volume is kept. Pure. */
import type { ServiceSpec, Volume } from '../../proto/types.js';
import { isNamedAfter } from '../access/volume-owners.js';
import { STACK_LABEL, STANDBY_STACK_LABEL } from '../labels.js';
import { lastingName } from '../volume/names.js';
import { firstTaskOf } from '../volume/policy.js';
import { copiesOf } from '../volume/refs.js';

export interface VolumeAt {
  nodeId: string;
  name: string;
}

export interface VolumeEvidence {
  /** The services that the stack has or had, the newest last. */
  specs: readonly ServiceSpec[];
  /** All services of the cluster. */
  live: readonly ServiceSpec[];
  /** The volumes that exist on the nodes' engines, each with the stack in its label. */
  found: readonly (VolumeAt & { stack: string | undefined })[];
  /** The store's records of volumes. */
  records: readonly Volume[];
  /** By volume name: another removed stack that needs the volume in case its removal is undone. */
  held: ReadonlyMap<string, string>;
}

export interface OwnVolumes {
  /** The copies to delete. A volume's true (authoritative) copy comes last, so that no other copy takes its place. */
  copies: VolumeAt[];
  /** For each volume that is kept, a sentence with the reason. */
  kept: string[];
}

export function ownVolumes(stack: string, { specs, live, found, records, held }: VolumeEvidence): OwnVolumes {
  const owners = new Map([
    ...found.filter((one) => one.stack === stack).map(({ name }) => [name, stack] as const),
    // A volume that has become external keeps its label.
    ...specs.flatMap(mountedVolumes),
  ]);
  const others = live.filter(({ labels }) => (labels[STACK_LABEL] ?? labels[STANDBY_STACK_LABEL]) !== stack);
  const users = new Map(others.flatMap((spec) => mountedVolumes(spec).map(([name]) => [name, spec.name])));
  const result: OwnVolumes = { copies: [], kept: [] };
  for (const name of [...owners.keys()].filter((one) => owners.get(one) === stack).sort()) {
    const places = found.filter((one) => one.name === name);
    const user = users.get(name);
    const recorded = records.filter((record) => record.name === name);
    const labelled = places.flatMap((one) => one.stack ?? []);
    const creators = labelled.length > 0 ? labelled : recorded.flatMap((record) => record.creator || []);
    const creator = creators.find((one) => one !== stack);
    const holder = held.get(name);
    // Compose or a user may have created the volume without the stack's label.
    const isOwn = labelled.includes(stack) || isNamedAfter(name, stack);
    const why = [
      user && `service ${user} uses it`,
      holder && `a rollback of the removed stack ${holder} would use it`,
      creator && `stack ${creator} has created it`,
      !isOwn && 'no label shows that the stack has created it',
    ].find(Boolean);
    const known = recorded.flatMap(copiesOf).reverse();
    const unknown = places.filter(({ nodeId }) => !known.some((copy) => copy.nodeId === nodeId && copy.name === name));
    if (places.length + known.length === 0) continue;
    if (why) result.kept.push(`Volume ${name} stays, since ${why}.`);
    else result.copies.push(...[...unknown, ...known].map((one) => ({ nodeId: one.nodeId, name: one.name })));
  }
  return result;
}

/**
 * Returns the name of each volume that the service mounts, with the stack whose file defines the volume. The stack is
 * undefined for an external volume.
 */
export function mountedVolumes(spec: ServiceSpec): (readonly [name: string, stack: string | undefined])[] {
  const first = firstTaskOf(spec);
  const tasks = Array.from({ length: spec.mode.replicated?.replicas || 1 }, (_, at) => ({ ...first, slot: at + 1 }));
  return spec.task_template.container_spec.mounts
    .filter(({ type, source }) => type === 'volume' && source !== '')
    .flatMap(({ source, volume_options: options }) =>
      tasks.map((task) => [lastingName(source, task) ?? source, options?.labels[STACK_LABEL]] as const),
    );
}
