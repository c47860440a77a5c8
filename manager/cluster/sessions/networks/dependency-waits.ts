/** Tracks which sites wait for which services. The result depends only on the store, as all records must. */
import { listGroupServices } from '../../../../model/disruption/availability.js';
import { listRequiredServices } from '../../../../model/disruption/dependents.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { Service, Task } from '../../../../proto/types.js';
import { findPlannedGap } from '../../../rules/disruption/planned-gap.js';
import { listWaitingSites } from '../../../rules/tasks/waiting-sites.js';
import type { StoreEvent, StoreView } from '../../../store/types.js';

/** A service in a planned gap, and the ids of the sites that wait for it. */
interface DependencyWait {
  name: string;
  siteIds: string[];
  interimTaskIds: string[];
}

/** The objects whose records must be derived again. */
export interface DependencyWaitChanges {
  siteIds: string[];
  taskIds: string[];
}

export class DependencyWaits {
  readonly #view: StoreView;
  /** By the id of the awaited service. */
  readonly #waits = new Map<string, DependencyWait>();

  constructor(view: StoreView) {
    this.#view = view;
    for (const { id } of view.services.values()) this.#refresh(id);
  }

  listAwaitedServices(siteId: string): string[] {
    return [...this.#waits.values()].flatMap(({ name, siteIds }) => (siteIds.includes(siteId) ? name : [])).sort();
  }
  /** Returns the ids of the sites whose open requests may still need the task. */
  listSitesUsing({ id, service_id }: Task): string[] {
    const wait = this.#waits.get(service_id);
    return wait?.interimTaskIds.includes(id) ? wait.siteIds : [];
  }

  applyEvents(events: readonly StoreEvent[]): DependencyWaitChanges {
    const serviceIds = new Set([...this.#waits.keys(), ...events.flatMap((event) => this.#listAffectedIds(event))]);
    for (const id of [...serviceIds]) {
      const service = this.#view.services.get(id);
      if (service?.spec.quorum?.group)
        for (const member of listGroupServices(this.#view, service)) serviceIds.add(member.id);
    }
    const changed = [...serviceIds].flatMap((id) => this.#refresh(id));
    return {
      siteIds: changed.flatMap(({ siteIds }) => siteIds),
      taskIds: changed.flatMap(({ interimTaskIds }) => interimTaskIds),
    };
  }

  /** Returns the services for which the event may begin a wait. */
  #listAffectedIds(event: StoreEvent): string[] {
    const view = this.#view;
    const toIds = (services: Iterable<Service>): string[] => Array.from(services, ({ id }) => id);
    switch (event.kind) {
      case 'task':
        return [event.object.service_id];
      case 'service':
        return toIds([event.object, ...listRequiredServices(event.object.spec, view.services)]);
      case 'node': {
        const old = event.action === 'update' ? event.old : undefined;
        const isSame =
          old?.status.state === event.object.status.state && old.reboot?.state === event.object.reboot?.state;
        return isSame ? [] : Array.from(view.tasks.byNode(event.object.id), ({ service_id }) => service_id);
      }
      default:
        return [];
    }
  }

  /** Returns the wait as it was and as it is, if it has changed. */
  #refresh(serviceId: string): DependencyWait[] {
    const [before, after] = [this.#waits.get(serviceId), this.#findWait(serviceId)];
    if (after) this.#waits.set(serviceId, after);
    else this.#waits.delete(serviceId);
    return isSameMessage(before, after) ? [] : [before, after].filter((wait) => wait !== undefined);
  }
  #findWait(serviceId: string): DependencyWait | undefined {
    const service = this.#view.services.get(serviceId);
    const sites = service ? listWaitingSites(service, this.#view) : [];
    const gap = service && sites.length > 0 ? findPlannedGap(service, this.#view) : undefined;
    if (!service || !gap) return undefined;
    const hasAlternative = ({ spec }: Service): boolean =>
      listRequiredServices(spec, this.#view.services).some((other) => gap.alternatives.includes(other));
    return {
      name: service.spec.name,
      siteIds: sites.filter((site) => !hasAlternative(site)).map(({ id }) => id),
      interimTaskIds: gap.interimTasks.map(({ id }) => id),
    };
  }
}
