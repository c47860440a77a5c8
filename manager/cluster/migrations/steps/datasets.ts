import { listEarlierFolderWriters } from '../../../../model/dataset/reports.js';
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
      const datasets = [...observeServices(view, [service.spec.name]), ...observeImages(view, service.spec.name)];
      // The datasets now say which directories the switch has given up.
      const object = {
        ...service,
        ...(service.data_switch && { data_switch: null, gives_up_no_data: true }),
        database_mounts: [],
      };
      const isEarlier = service.data_switch !== null || service.database_mounts.length > 0;
      return isEarlier ? [...datasets, { action: 'update', kind: 'service', object }] : datasets;
    },
    node: (node, view) => {
      const names = new Set(listEarlierFolderWriters(node).map(({ service }) => service));
      if (names.size === 0) return [];
      const host_paths = node.host_paths.map((entry) => ({ ...entry, written: false, services: [] }));
      return [...observeServices(view, names), { action: 'update', kind: 'node', object: { ...node, host_paths } }];
    },
  },
};
