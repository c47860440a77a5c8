/** Inspects a task's container to find its anonymous volumes. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import type { EngineClient } from '../../engine/client.js';
import { findContainerTask } from '../../engine/log-files.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { isAnonymousName } from '../../model/volume/anonymous.js';
import type { ContainerLifetime } from './written.js';

/** The part of the engine's description of a container that is used here. */
interface InspectedTaskContainer {
  Name: string;
  Created: string;
  State: { Running: boolean; StartedAt: string; FinishedAt: string };
  Config: { Labels: Record<string, string> | null };
  HostConfig: { Mounts?: { Source?: string }[] | null };
  Mounts: { Type: string; Name?: string; Source: string; Destination: string; Driver?: string }[] | null;
}

export interface TaskAnonymousVolume {
  name: string;
  /** The volume's folder on this host. */
  folder: string;
  /** The mount path in the container. */
  target: string;
}

export interface TaskContainerVolumes extends ContainerLifetime {
  service: string;
  slot: string;
  labels: Record<string, string>;
  /** Undefined while the container runs. */
  endedAt: Millis | undefined;
  /** Empty if the container has never run. */
  anonymous: TaskAnonymousVolume[];
  /** Anonymous volumes of earlier tasks, which this task mounts by their names. */
  adopted: TaskAnonymousVolume[];
}

/**
 * Returns undefined if there is no such container, or it belongs to no task. Leaves out the volumes whose folder this
 * process cannot see on the host.
 */
export async function inspectTaskVolumes(
  engine: Pick<EngineClient, 'find'>,
  id: string,
): Promise<TaskContainerVolumes | undefined> {
  const inspected = await engine.find<InspectedTaskContainer>(`/containers/${id}/json`);
  const labels = inspected?.Config.Labels ?? {};
  const task = inspected && findContainerTask({ Names: [inspected.Name], Labels: labels });
  if (!inspected || !task) return undefined;
  const volumes = (inspected.Mounts ?? [])
    .filter(({ Type, Driver, Name = '' }) => Type === 'volume' && Driver === 'local' && isAnonymousName(Name))
    .map(({ Name = '', Source, Destination }) => ({ name: Name, folder: Source, target: Destination }))
    .filter(({ folder }) => basename(folder) === '_data' && existsSync(folder));
  const explicitSources = new Set((inspected.HostConfig.Mounts ?? []).map(({ Source }) => Source));
  const { Running, StartedAt, FinishedAt } = inspected.State;
  const startedAt = parseTime(StartedAt);
  return {
    ...task,
    labels,
    createdAt: parseTime(inspected.Created),
    startedAt,
    endedAt: Running ? undefined : Math.max(startedAt, parseTime(FinishedAt)),
    anonymous: startedAt > 0 ? volumes.filter(({ name }) => !explicitSources.has(name)) : [],
    adopted: volumes.filter(({ name }) => explicitSources.has(name)),
  };
}
