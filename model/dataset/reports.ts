/** Reads what the nodes have reported about their directories. Rules read the datasets that are made from it. */
import { parseTime } from '../../lib/clock.js';
import { makeDatasetWriter } from '../../proto/blank.js';
import type { DatasetWriter, Node, NodeDescription, Service, WriteRecord } from '../../proto/types.js';
import { parseHostPath } from '../directories/directory.js';
import type { DataLocation } from '../directories/write-records.js';
import { getServiceMounts } from './service-mounts.js';

/** A writer together with the location of its dataset. */
export type DirectoryWriter = DatasetWriter & DataLocation;

export const toLocation = ({ volume, path, device, data_folder }: DataLocation): DataLocation => ({
  volume,
  path,
  device,
  data_folder,
});

export const formatDatasetId = (location: DataLocation): string => JSON.stringify(Object.values(toLocation(location)));

export const locateHostPath = (path: string): DataLocation => ({ ...parseHostPath(path), device: '', data_folder: '' });

const recordsCache = new WeakMap<NodeDescription, ReadonlyMap<string, WriteRecord[]>>();

export const groupWriteRecords = ({ description }: Node): ReadonlyMap<string, WriteRecord[]> =>
  description
    ? recordsCache.getOrInsertComputed(description, ({ write_records }) =>
        Map.groupBy(write_records, ({ service }) => service),
      )
    : new Map();

export const toReportedWriter = (record: WriteRecord, node: Node): DirectoryWriter => ({
  ...makeDatasetWriter({ service: record.service, node_id: node.id, target: record.target }),
  ...toLocation(record),
  is_open: record.in_use,
  order: Math.max(parseTime(record.last_write) || 0, 1),
  database: record.database,
});

/** Reads the form in which 0.24.0 stores who has written to a node's folders. A migration moves it. */
export const listEarlierFolderWriters = ({ id, host_paths }: Node): DirectoryWriter[] =>
  host_paths.flatMap(({ path, written, services }) =>
    (services.length === 0 && written ? [''] : services).map((service) => ({
      ...makeDatasetWriter({ service, node_id: id, home: service === '' ? 'former' : 'current' }),
      ...locateHostPath(path),
    })),
  );

/** Reads the form in which 0.24.0 stores the databases of a service. A migration moves it. */
export const listEarlierDatabaseWriters = ({ spec, database_mounts }: Service): DirectoryWriter[] =>
  database_mounts.flatMap(({ target, database }) => {
    const mount = getServiceMounts(spec).findAt(target);
    return mount ? { ...makeDatasetWriter({ service: spec.name, target, database }), ...toLocation(mount) } : [];
  });
