/** The migration of what services and nodes have stored about their data. */
import { locateHostPath, toLocation, type DirectoryWriter } from '../../../../model/dataset/reports.js';
import { getServiceMounts } from '../../../../model/dataset/service-mounts.js';
import { formatLocation } from '../../../../model/directories/write-records.js';
import { makeDatasetWriter } from '../../../../proto/blank.js';
import type { Dataset, Node, Service } from '../../../../proto/types.js';
import { observeServices } from '../../../rules/datasets/view.js';
import { observeImages } from '../../../rules/tasks/image-history.js';
import type { Migration } from '../migration.js';

/**
 * Imports the datasets of the stored services from their tasks, their volumes and the nodes' write records, and moves
 * there what services and nodes have stored of their data. The leader's `DatasetRecorder` adds other removed services.
 */
export const DATASETS: Migration = {
  name: 'datasets',
  plan: {
    service: (service, view) => {
      const { spec, data_switch, database_mounts } = service;
      const object = {
        ...service,
        ...(data_switch && { data_switch: null, gives_up_no_data: true }),
        database_mounts: [],
      };
      const writers = [...[...view.nodes.values()].flatMap(listFolderWriters), ...listDatabaseWriters(service)];
      const datasets = [
        ...observeServices(view, [spec.name], writers).map((change) => ({
          ...change,
          object: withNamedLosses(change.object, service),
        })),
        ...observeImages(view, spec.name),
      ];
      const isEarlier = data_switch !== null || database_mounts.length > 0;
      return isEarlier ? [...datasets, { action: 'update', kind: 'service', object }] : datasets;
    },
    node: (node, view) => {
      const writers = listFolderWriters(node);
      if (writers.length === 0) return [];
      const host_paths = node.host_paths.map((entry) => ({ ...entry, written: false, services: [] }));
      const datasets = observeServices(view, new Set(writers.map(({ service }) => service)), writers);
      return [...datasets, { action: 'update', kind: 'node', object: { ...node, host_paths } }];
    },
  },
};

const listFolderWriters = ({ id, host_paths }: Node): DirectoryWriter[] =>
  host_paths.flatMap(({ path, written, services }) =>
    (services.length === 0 && written ? [''] : services).map((service) => ({
      ...makeDatasetWriter({ service, node_id: id, home: service === '' ? 'former' : 'current' }),
      ...locateHostPath(path),
    })),
  );

const listDatabaseWriters = ({ spec, database_mounts }: Service): DirectoryWriter[] =>
  database_mounts.flatMap(({ target, database }) => {
    const mount = getServiceMounts(spec).findAt(target);
    return mount ? { ...makeDatasetWriter({ service: spec.name, target, database }), ...toLocation(mount) } : [];
  });

/** The observer gives up every directory that a service has left, but a switch has given up only those that it names. */
function withNamedLosses(dataset: Dataset, { spec, data_switch }: Service): Dataset {
  const location = formatLocation(dataset.location);
  if (
    !data_switch ||
    data_switch.given_up.some(({ directory, unless_ready }) => !unless_ready && directory === location)
  )
    return dataset;
  return {
    ...dataset,
    uses: dataset.uses.map((use) => (use.owner === spec.name ? { ...use, given_up_epoch: 0 } : use)),
  };
}
