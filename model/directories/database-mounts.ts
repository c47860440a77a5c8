/**
 * Decides which mounts of a service have a database's files. Write records say so only while their node and its copy of
 * the data exist, so the service keeps the fact.
 */
import type { ContainerSpec, DatabaseMount, Node, Service, ServiceSpec, WriteRecord } from '../../proto/types.js';
import { isJob } from '../service/mode.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { isSameDirectory, type DataDirectory } from './directory.js';
import { hasDefaultCommand, haveSameCommand, haveSameImage } from './programs.js';
import { findServerDataPath, isDatabasePath, recognizeContainerServer } from './servers.js';
import { listWritableMounts, type TrackedMount } from './write-records.js';

/** A mount where databases keep their data remains a database's when it gets another directory, such as a copy. */
export const findMountDatabase = (
  known: readonly DatabaseMount[],
  directory: DataDirectory,
  target: string,
): string | undefined =>
  known.find((each) => isSameDirectory(each, directory) || (each.target === target && isDatabasePath(target)))
    ?.database;

export const listDatabaseRecords = ({ description }: Node): WriteRecord[] =>
  (description?.write_records ?? []).filter(({ database }) => database !== '');

/** What the nodes and the services know of databases. */
export class DatabaseEvidence {
  readonly #recordsByService: Map<string, WriteRecord[]>;
  readonly #databaseServices: Service[];
  /** The mounts that long-running services have at a database's usual path. */
  readonly #usualMounts: { spec: ServiceSpec; mount: TrackedMount }[];

  constructor(nodes: readonly Node[], services: readonly Service[]) {
    this.#recordsByService = Map.groupBy(nodes.flatMap(listDatabaseRecords), ({ service }) => service);
    this.#databaseServices = services.filter(({ database_mounts }) => database_mounts.length > 0);
    this.#usualMounts = services
      .filter(({ spec }) => !isJob(spec) && getContainer(spec).mounts.some(({ target }) => isDatabasePath(target)))
      .flatMap(({ id, spec }) => listWritableMounts(buildFirstSlotTask(spec, id)).map((mount) => ({ spec, mount })))
      .filter(({ mount }) => isDatabasePath(mount.target));
  }

  /**
   * Returns the service's next `database_mounts`. The absence of files removes none, since a server that starts on an
   * empty directory creates its database again.
   */
  computeMounts(service: Service): DatabaseMount[] {
    if (this.#recordsByService.size + this.#databaseServices.length === 0) return [];
    return listWritableMounts(buildFirstSlotTask(service.spec, service.id)).flatMap((mount) => {
      const { target, volume, path } = mount;
      const database = findMountDatabase(service.database_mounts, mount, target) ?? this.#findDatabase(service, mount);
      if (database === undefined || this.#isSidecar(service.spec, mount, database)) return [];
      return { target, volume, path, database };
    });
  }

  /**
   * Whether another program on the directory is the server. A node tells that from its records. But a service's fact
   * applies on all nodes, so two copies of a sidecar would count as servers wherever the database does not run.
   */
  #isSidecar(spec: ServiceSpec, mount: TrackedMount, database: string): boolean {
    const container = getContainer(spec);
    const isExpected = isDatabasePath(mount.target) || findServerDataPath(database, container) !== undefined;
    if (recognizeContainerServer(container) || (isExpected && hasDefaultCommand(container))) return false;
    return this.#usualMounts.some(
      (other) =>
        isSameDirectory(other.mount, mount) &&
        !haveSameProgram(spec, other.spec) &&
        (!isExpected || recognizeContainerServer(getContainer(other.spec))?.isGuess === false),
    );
  }

  /**
   * The record of an unrelated service may describe an earlier volume with the same name. A service that waits for the
   * directory has no record, and learns from one with the same program.
   */
  #findDatabase({ spec, former_services }: Service, directory: DataDirectory): string | undefined {
    const isHere = (each: DataDirectory): boolean => isSameDirectory(each, directory);
    const names = [spec.name, ...former_services.map(({ name }) => name)];
    const record = names.flatMap((name) => this.#recordsByService.get(name) ?? []).find(isHere);
    const peer = this.#databaseServices.find(
      (other) => other.database_mounts.some(isHere) && haveSameProgram(spec, other.spec),
    );
    return (record ?? peer?.database_mounts.find(isHere))?.database;
  }
}

const getContainer = ({ task_template }: ServiceSpec): ContainerSpec => task_template.container_spec;

function haveSameProgram(a: ServiceSpec, b: ServiceSpec): boolean {
  const [x, y] = [getContainer(a), getContainer(b)];
  return haveSameImage(x, y) && haveSameCommand(x, y);
}
