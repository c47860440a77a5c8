/** Inspects a task's container to find its anonymous volumes. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import type { EngineClient } from '../../engine/client.js';
import { taskOf } from '../../engine/log-files.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { isAnonymousName } from '../../model/volume/anonymous.js';
import type { Life } from './written.js';

/** The part of the engine's description of a container that is used here. */
interface Inspected {
  Name: string;
  Created: string;
  State: { Running: boolean; StartedAt: string; FinishedAt: string };
  Config: { Labels: Record<string, string> | null };
  HostConfig: { Mounts?: { Source?: string }[] | null };
  Mounts: { Type: string; Name?: string; Source: string; Destination: string; Driver?: string }[] | null;
}

export interface TaskVolume {
  name: string;
  /** The volume's folder on this host. */
  folder: string;
  target: string;
}

export interface TaskVolumes extends Life {
  service: string;
  slot: string;
  labels: Record<string, string>;
  /** Undefined while the container runs. */
  endedAt: Millis | undefined;
  /** Empty if the container has never run. */
  anonymous: TaskVolume[];
  /** Anonymous volumes of earlier tasks, which this task mounts by their names. */
  adopted: TaskVolume[];
}

/**
 * Returns undefined if there is no such container, or it belongs to no task. Leaves out the volumes that only the
 * engine can access.
 */
export async function taskVolumes(engine: Pick<EngineClient, 'find'>, id: string): Promise<TaskVolumes | undefined> {
  const found = await engine.find<Inspected>(`/containers/${id}/json`);
  const labels = found?.Config.Labels ?? {};
  const task = found && taskOf({ Names: [found.Name], Labels: labels });
  if (!found || !task) return undefined;
  const volumes = (found.Mounts ?? [])
    .filter(({ Type, Driver, Name = '' }) => Type === 'volume' && Driver === 'local' && isAnonymousName(Name))
    .map(({ Name = '', Source, Destination }) => ({ name: Name, folder: Source, target: Destination }))
    .filter(({ folder }) => basename(folder) === '_data' && existsSync(folder));
  const named = new Set((found.HostConfig.Mounts ?? []).map(({ Source }) => Source));
  const { Running, StartedAt, FinishedAt } = found.State;
  const startedAt = parseTime(StartedAt);
  return {
    ...task,
    labels,
    createdAt: parseTime(found.Created),
    startedAt,
    endedAt: Running ? undefined : Math.max(startedAt, parseTime(FinishedAt)),
    anonymous: startedAt > 0 ? volumes.filter(({ name }) => !named.has(name)) : [],
    adopted: volumes.filter(({ name }) => named.has(name)),
  };
}
