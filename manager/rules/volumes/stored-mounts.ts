/** Finds the stored specifications that mount a volume, whether or not a task runs them now. Pure. */
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { resolveNodeIndependentVolumeName } from '../../../model/volume/names.js';
import { buildSlotTasks } from '../../../model/volume/policy.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

type StoredSpec = Pick<Service, 'id' | 'spec'>;

/** Returns the specifications with this volume that a deploy in progress, a start or a rollback may still run. */
export const listSpecsMounting = (view: StoreView, name: string): ServiceSpec[] =>
  [...listStoredSpecs(view)].filter((stored) => mountsVolume(stored, name)).map(({ spec }) => spec);

function* listStoredSpecs(view: StoreView): Iterable<StoredSpec> {
  for (const { id, spec, previous_spec } of view.services.values()) {
    yield { id, spec };
    if (previous_spec) yield { id, spec: previous_spec };
    for (const revision of view.serviceRevisions.byService(id)) yield { id, spec: revision.spec };
  }
  for (const { services } of view.stackRevisions.values())
    for (const spec of services) yield { id: view.services.byName(spec.name)?.id ?? '', spec };
  // A stack is removed service by service, and only the last one writes a revision.
  for (const { service } of view.removedObjects.values()) if (service) yield service;
}

/** Whether the specification mounts the volume in any of its slots. */
export const mountsVolume = ({ id, spec }: StoredSpec, name: string): boolean =>
  listLocalVolumes(spec.task_template).some((source) =>
    source.includes('{{')
      ? buildSlotTasks(spec, id).some((task) => resolveNodeIndependentVolumeName(source, task) === name)
      : source === name,
  );
