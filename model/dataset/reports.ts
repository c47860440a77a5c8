/** Reads what the nodes have reported about their directories. Rules read the datasets that are made from it. */
import { parseTime } from '../../lib/clock.js';
import { makeDatasetWriter } from '../../proto/blank.js';
import type { DatasetWriter, Node, NodeDescription, WriteRecord } from '../../proto/types.js';
import { parseHostPath } from '../directories/directory.js';
import type { DataLocation } from '../directories/write-records.js';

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
