/** Lists an engine's running containers that have mounts, each with its program and its mounts. */
import type { ContainerInfo, ContainerInspectInfo } from 'dockerode';
import type { EngineClient } from '../../engine/client.js';
import { toHostPath } from '../shared-folders/pins.js';
import type { RunningContainerInfo } from './engine.js';

export async function listRunningContainers(
  client: Pick<EngineClient, 'get' | 'find'>,
  filter: (id: string) => boolean,
): Promise<RunningContainerInfo[]> {
  const listed = await client.get<(Pick<ContainerInfo, 'Id'> & { Mounts: unknown[] | null })[]>('/containers/json');
  const containers: RunningContainerInfo[] = [];
  for (const { Id: id } of listed.filter(({ Id, Mounts }) => Mounts?.length && filter(Id))) {
    const details = await client.find<ContainerInspectInfo>(`/containers/${id}/json`);
    if (!details?.State.Running) continue;
    const { Name: name, Config: config, Path: program, Args: args, Mounts: mounts } = details;
    containers.push({
      name: name.replace(/^\//, ''),
      image: config.Image,
      command: [program, ...args],
      env: config.Env ?? [],
      mounts: mounts.flatMap(({ Type: type, Name: volume, Source: path, Destination: target, RW: isWritable }) =>
        type === 'bind' || type === 'volume'
          ? { type, source: volume ?? toHostPath(path), target, read_only: !isWritable }
          : [],
      ),
    });
  }
  return containers;
}
