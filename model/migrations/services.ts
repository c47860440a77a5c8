/**
 * The migrations of services. The managers run them on the state (manager/cluster/migrations), and on the manifest of a
 * backup set when they read it. Pure.
 */
import type { Confinement, Service, ServiceSpec, Task, TaskSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';

/** What a confinement applies to: a service's labels, and the templates that its tasks may have. */
interface ConfinedSubject {
  labels: Readonly<Record<string, string>>;
  templates: readonly TaskSpec[];
}

/** Each function is applied wherever its part of a service is stored, and changes nothing the second time. */
export interface ServiceMigration {
  name: string;
  /** As in the managers' list. A migration that converts a specification or a template needs it. */
  level?: number;
  /** Must leave `task_template` alone, since tasks have a copy of it. */
  convertSpec?: (spec: ServiceSpec) => ServiceSpec;
  convertTemplate?: (template: TaskSpec) => TaskSpec;
  convertConfinement?: (confinement: Confinement, subject: ConfinedSubject) => Confinement;
}

/**
 * Below feature level 21, a confinement named no stacks, and the creators of volumes were not checked. The service keeps
 * the volumes that it has.
 */
export const CONFINED_STACKS: ServiceMigration = {
  name: 'the stacks of confinements',
  convertConfinement: (confinement, { labels, templates }) => {
    if (confinement.stacks.length > 0) return confinement;
    const sources = templates
      .flatMap(({ container_spec }) => container_spec.mounts)
      .flatMap(({ type, source }) => (type === 'volume' && source ? source : []));
    const stack = labels[STACK_LABEL];
    const inherited_volumes = [...new Set([...confinement.inherited_volumes, ...sources])];
    return { ...confinement, stacks: stack ? [stack] : [], inherited_volumes };
  },
};

/** In the order of the managers' list, which a test checks. */
export const SERVICE_MIGRATIONS: readonly ServiceMigration[] = [CONFINED_STACKS];

export function convertServiceSpec(
  { convertSpec, convertTemplate }: ServiceMigration,
  stored: ServiceSpec,
): ServiceSpec {
  const spec = convertSpec?.(stored) ?? stored;
  return convertTemplate ? { ...spec, task_template: convertTemplate(spec.task_template) } : spec;
}

/** `specs` are the versions to which the confinement applies, the current one first. */
export function convertConfinement(
  migration: ServiceMigration,
  confinement: Confinement,
  specs: readonly ServiceSpec[],
): Confinement {
  const subject = { labels: specs[0]?.labels ?? {}, templates: specs.map(({ task_template }) => task_template) };
  return migration.convertConfinement?.(confinement, subject) ?? confinement;
}

export function convertService(migration: ServiceMigration, service: Service): Service {
  const spec = convertServiceSpec(migration, service.spec);
  const previous_spec = service.previous_spec && convertServiceSpec(migration, service.previous_spec);
  const specs = previous_spec ? [spec, previous_spec] : [spec];
  const confinement = service.confinement && convertConfinement(migration, service.confinement, specs);
  return { ...service, spec, previous_spec, confinement };
}

export function convertTask(migration: ServiceMigration, task: Task): Task {
  const spec = migration.convertTemplate?.(task.spec) ?? task.spec;
  const subject = { labels: task.service_labels, templates: [spec] };
  const confinement =
    task.confinement && (migration.convertConfinement?.(task.confinement, subject) ?? task.confinement);
  return { ...task, spec, confinement };
}
