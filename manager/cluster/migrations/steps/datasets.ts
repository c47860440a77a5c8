import { DATASETS_LEVEL } from '../../../../model/features/levels.js';
import { observeServices } from '../../../rules/datasets/view.js';
import type { Migration } from '../migration.js';

/**
 * Imports the datasets of the stored services from their tasks, their volumes and the nodes' write records. The leader's
 * `DatasetRecorder` adds those of removed services.
 */
export const DATASETS: Migration = {
  name: 'datasets',
  level: DATASETS_LEVEL,
  plan: {
    service: (service, view) => {
      const datasets = observeServices(view, [service.spec.name]);
      // The datasets now say which directories the switch has given up.
      const object = { ...service, data_switch: null, gives_up_no_data: true };
      return service.data_switch ? [...datasets, { action: 'update', kind: 'service', object }] : datasets;
    },
  },
};
