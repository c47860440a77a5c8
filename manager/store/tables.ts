/**
 * The tables of the managers' in-memory cluster state that have secondary indexes. `addIndex` files an object under one
 * key, and `addMultiIndex` under several. Objects with the key "" are not indexed. The optional second argument says
 * whether an update leaves the keys unchanged, which saves computing them.
 */
import { groupWriteRecords } from '../../model/dataset/reports.js';
import { listDirectoryKeys, listServiceKeys, listStackKeys } from '../../model/dataset/use.js';
import { STACK_LABEL } from '../../model/labels.js';
import { listClaimedHosts } from '../../model/route/hosts.js';
import { listRecordNames } from '../../model/volume/host-folder.js';
import type {
  Dataset,
  HeldRepository,
  Node,
  RemovedObject,
  Service,
  ServiceRevision,
  SiteCertificate,
  StackDefinition,
  StackRevision,
  Task,
  Volume,
} from '../../proto/types.js';
import { NamedTable, ObjectTable } from './object-table.js';
import { listClaimedPortKeys } from './ports.js';
import { listIdsInEitherSpec } from './references.js';

export const listMountSources = ({ spec }: Service): string[] =>
  spec.task_template.container_spec.mounts.map(({ source }) => source);

export class NodeTable extends ObjectTable<Node> {
  readonly #byWriter = this.addMultiIndex(
    (node) => [...groupWriteRecords(node).keys()],
    (a, b) => a.description === b.description,
  );

  /** Returns the nodes that report a write record of the service with this name. */
  byWriter(service: string): Iterable<Node> {
    return this.#byWriter.get(service);
  }
}

export class ServiceTable extends NamedTable<Service> {
  readonly #byCaselessName = this.addIndex(({ spec }) => spec.name.toLowerCase());
  readonly #byStack = this.addIndex(({ spec }) => spec.labels[STACK_LABEL] ?? '');
  readonly #byPort = this.addMultiIndex(listClaimedPortKeys);
  readonly #byNetwork = this.addMultiIndex((service) => listIdsInEitherSpec(service, ['network']));
  readonly #byPayload = this.addMultiIndex((service) => listIdsInEitherSpec(service, ['secret', 'config']));
  readonly #byRouteHost = this.addMultiIndex(listClaimedHosts);
  readonly #byNetworkOwner = this.addIndex(({ spec }) => spec.task_template.network_owner);
  readonly #byDependency = this.addMultiIndex(({ spec }) => spec.depends_on.map(({ service }) => service));
  readonly #byMountSource = this.addMultiIndex(listMountSources);

  /** Returns the services with this name, ignoring case. */
  byCaselessName(name: string): Iterable<Service> {
    return this.#byCaselessName.get(name.toLowerCase());
  }
  byStack(stack: string): Iterable<Service> {
    return this.#byStack.get(stack);
  }
  /** Returns the services that publish a port with this key (ports.ts), or would do so again after a rollback. */
  byPort(key: string): Iterable<Service> {
    return this.#byPort.get(key);
  }
  /** Returns the services that name the network in their current or previous specification. */
  byNetwork(networkId: string): Iterable<Service> {
    return this.#byNetwork.get(networkId);
  }
  /** Returns the services that name the secret or config (a "payload") in their current or previous specification. */
  byPayload(id: string): Iterable<Service> {
    return this.#byPayload.get(id);
  }
  /** Returns the services with an HTTP route for this host name in their current or previous specification. */
  byRouteHost(host: string): Iterable<Service> {
    return this.#byRouteHost.get(host);
  }
  /** Returns the services whose tasks share the network namespace of the service with this name. */
  byNetworkOwner(name: string): Iterable<Service> {
    return this.#byNetworkOwner.get(name);
  }
  /** Returns the services whose `depends_on` has this name. */
  byDependency(name: string): Iterable<Service> {
    return this.#byDependency.get(name);
  }
  /** Returns the services that mount this source, as it is written in their current specification. */
  byMountSource(source: string): Iterable<Service> {
    return this.#byMountSource.get(source);
  }
}

export class TaskTable extends ObjectTable<Task> {
  readonly #byService = this.addIndex((task) => task.service_id);
  readonly #byNode = this.addIndex((task) => task.node_id);
  readonly #bySlot = this.addIndex(
    (task) => (task.slot === 0 ? '' : `${task.service_id}/${task.slot}`),
    (a, b) => a.slot === b.slot && a.service_id === b.service_id,
  );
  readonly #byVolume = this.addMultiIndex(
    listRecordNames,
    (a, b) => a.spec === b.spec && a.slot === b.slot && a.anonymous_volumes.length + b.anonymous_volumes.length === 0,
  );

  byService(serviceId: string): Iterable<Task> {
    return this.#byService.get(serviceId);
  }
  byNode(nodeId: string): Iterable<Task> {
    return this.#byNode.get(nodeId);
  }
  /** Returns the tasks in one slot of a replicated service. */
  bySlot(serviceId: string, slot: number): Iterable<Task> {
    return this.#bySlot.get(`${serviceId}/${slot}`);
  }
  /** Returns the tasks that mount the local volume or the host folder whose records have this name. */
  byVolume(name: string): Iterable<Task> {
    return this.#byVolume.get(name);
  }
}

export class VolumeTable extends ObjectTable<Volume> {
  readonly #byName = this.addIndex((volume) => volume.name);
  readonly #byOwner = this.addIndex((volume) => volume.anonymous?.service ?? '');

  byName(name: string): Iterable<Volume> {
    return this.#byName.get(name);
  }
  /** Returns the anonymous volumes that the slots of the service with this name keep. */
  byOwner(service: string): Iterable<Volume> {
    return this.#byOwner.get(service);
  }
}

export class DatasetTable extends ObjectTable<Dataset> {
  readonly #byService = this.addMultiIndex(listServiceKeys);
  readonly #byStack = this.addMultiIndex(listStackKeys);
  readonly #byDirectory = this.addMultiIndex(({ location }) => listDirectoryKeys(location));

  byService(name: string): Iterable<Dataset> {
    return this.#byService.get(name);
  }
  byStack(stack: string): Iterable<Dataset> {
    return this.#byStack.get(stack);
  }
  byDirectory(key: string): Iterable<Dataset> {
    return this.#byDirectory.get(key);
  }
}

export class HeldRepositoryTable extends ObjectTable<HeldRepository> {
  readonly #byVolume = this.addIndex(({ volume_id }) => `/${volume_id}`);
  readonly #byNode = this.addIndex(({ node_id }) => node_id);

  byVolume(volumeId: string): HeldRepository[] {
    return [...this.#byVolume.get(`/${volumeId}`)];
  }
  byNode(nodeId: string): HeldRepository[] {
    return [...this.#byNode.get(nodeId)];
  }
}

export class CertificateTable extends ObjectTable<SiteCertificate> {
  readonly #byHost = this.addIndex((certificate) => certificate.host);

  byHost(host: string): SiteCertificate | undefined {
    for (const row of this.#byHost.get(host)) return row;
    return undefined;
  }
}

/** Returns the oldest first. */
const sortByNumber = <T extends { number: number }>(revisions: Iterable<T>): T[] =>
  [...revisions].sort((a, b) => a.number - b.number);

export class ServiceRevisionTable extends ObjectTable<ServiceRevision> {
  readonly #byService = this.addIndex((revision) => revision.service_id);

  byService(serviceId: string): ServiceRevision[] {
    return sortByNumber(this.#byService.get(serviceId));
  }
}

export class StackRevisionTable extends ObjectTable<StackRevision> {
  readonly #byStack = this.addIndex((revision) => revision.stack);

  byStack(stack: string): StackRevision[] {
    return sortByNumber(this.#byStack.get(stack));
  }
}

export class StackObjectTable<T extends RemovedObject | StackDefinition> extends ObjectTable<T> {
  readonly #byStack = this.addIndex((object) => object.stack);

  byStack(stack: string): T[] {
    return [...this.#byStack.get(stack)];
  }
}
