/**
 * The method `freeze` keeps a private copy beside the data of a volume. For a host folder, an empty volume with the name
 * of the folder's record stands in, so that nothing is written beside the user's files.
 */
import { realpath } from 'node:fs/promises';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { formatFolderRecordName, isFolderRecordName } from '../../model/volume/host-folder.js';
import type { VolumeEngine } from '../volumes/engine.js';
import { ignoreVanished } from '../volumes/tree.js';

const FOLDER_LABEL = 'com.docker.swarm.host-folder';

export const ensureStandIn = (engine: VolumeEngine, path: string): Promise<EngineVolume> =>
  engine.create({ Name: formatFolderRecordName(path), Labels: { [FOLDER_LABEL]: path } });

/** Any stack file can give a volume the label, so the name must agree. */
export function findStandInPath({ Name, Labels }: EngineVolume): string | undefined {
  const path = Labels?.[FOLDER_LABEL];
  return path !== undefined && formatFolderRecordName(path) === Name ? path : undefined;
}

/** Returns the host folders for which any of the volumes stand in, as mounts name them and without symbolic links. */
export async function listStandInPaths(engine: VolumeEngine, names: readonly string[]): Promise<string[]> {
  const paths: string[] = [];
  for (const name of names.filter(isFolderRecordName)) {
    const volume = await engine.findVolume(name);
    const path = volume && findStandInPath(volume);
    if (path !== undefined) paths.push(path, (await realpath(path).catch(ignoreVanished)) ?? path);
  }
  return paths;
}
