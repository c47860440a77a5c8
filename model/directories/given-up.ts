/** The stored consent of a service's switch: the directories with newer data, without which its tasks may start. */
import { isSameMessage } from '../../proto/objects.js';
import type { DataSwitch, Node } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import type { DataLocation } from './write-records.js';

export type GivenUpDirectory = DataSwitch['given_up'][number];

/** The key of an entry without `location`. It is a stored format, so it must never change. */
function encodeLegacyKey({ volume, path, device, data_folder: folder }: DataLocation): string {
  const name = volume === '' ? `folder ${path}` : `volume ${volume}${path === '/' ? '' : path}`;
  const details = [device && `device ${device}`, folder.length > 1 && `data folder ${folder.slice(1)}`].filter(Boolean);
  return details.length > 0 ? `${name} (${details.join(', ')})` : name;
}

/** A database at the top of its mount may be recorded with or without a data folder. */
const toStoredLocation = ({ volume, path, device, data_folder }: DataLocation): DataLocation => ({
  volume,
  path,
  device,
  data_folder: data_folder === '/' ? '' : data_folder,
});

/** With `node`, only that node's directory is given up. */
export const buildGivenUp = (location: DataLocation, node: Node | undefined): GivenUpDirectory => ({
  directory: encodeLegacyKey(location),
  unless_ready: false,
  location: toStoredLocation(location),
  node_id: node?.id ?? '',
  node_name: node ? getNodeName(node) : '',
});

/**
 * A node gets a new id when it joins again, and a host may be renamed, so either is enough. A node's own records name no
 * node: the managers check that.
 */
export function namesRecord(
  entry: GivenUpDirectory,
  record: DataLocation & { node: string; nodeId?: string },
): boolean {
  if (!entry.location) return entry.directory === encodeLegacyKey(record);
  const isOnNode =
    entry.node_id === '' || entry.node_id === record.nodeId || ['', entry.node_name].includes(record.node);
  return isOnNode && isSameMessage(entry.location, toStoredLocation(record));
}
