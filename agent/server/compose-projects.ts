/**
 * Reports the Docker Compose projects on this node's engine to the managers, so that a deploy's plan can warn about
 * them. Changes nothing.
 */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import type { EngineClient } from '../../engine/client.js';
import { ownKindOf, type ListedContainer } from '../../engine/own-containers.js';
import type { ComposeContainer } from '../../proto/gen/swarm/v1/ComposeContainer.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { CallHandlers } from './calls.js';

const PROJECT = 'com.docker.compose.project';
const FOLDER = 'com.docker.compose.project.working_dir';
const SERVICE = 'com.docker.compose.service';
const VOLUME = 'com.docker.compose.volume';
/**
 * Only containers that Compose has created have this label. The project and service labels are not enough, since
 * containers inherit them from images that Compose has built.
 */
const OF_CONTAINER = 'com.docker.compose.config-hash';

interface Listed extends ListedContainer {
  Mounts: { Type: string; Name?: string; Source: string; Destination: string; RW: boolean }[] | null;
  Ports: { Type: string; PublicPort?: number }[] | null;
}

export function composeCalls(engine: Pick<EngineClient, 'get'>): CallHandlers<'compose-projects'> {
  return {
    'compose-projects': async ({ volumes: asked }) => {
      const [containers, { Volumes }] = await Promise.all([
        engine.get<Listed[]>('/containers/json', { all: true, filters: { label: [PROJECT, OF_CONTAINER] } }),
        // Without the filter, the engine would wait for its volume plugins.
        engine.get<{ Volumes: EngineVolume[] | null }>('/volumes', { filters: { driver: ['local'] } }),
      ]);
      const volumes = Volumes ?? [];
      const foreign = containers.filter((container) => ownKindOf(container) === undefined);
      return {
        projects: projectsOf(foreign, volumes),
        existing: asked.filter((name) => volumes.some(({ Name }) => Name === name)),
      };
    },
  };
}

function projectsOf(containers: readonly Listed[], volumes: readonly EngineVolume[]): ComposeProject[] {
  const names = new Set([...containers, ...volumes].flatMap(({ Labels }) => Labels?.[PROJECT] ?? []));
  return [...names].map((name) => {
    const own = containers.filter(({ Labels }) => Labels[PROJECT] === name);
    return {
      name,
      node: '',
      folder: own[0]?.Labels[FOLDER] ?? '',
      containers: own.map(containerOf),
      volumes: volumes
        .filter(({ Labels }) => Labels?.[PROJECT] === name)
        .map(({ Name, Labels }) => ({ name: Name, key: Labels?.[VOLUME] ?? '' })),
    };
  });
}

const containerOf = ({ Labels, State, Mounts, Ports }: Listed): ComposeContainer => ({
  service: Labels[SERVICE] ?? '',
  is_running: ['running', 'restarting', 'paused'].includes(State),
  mounts: (Mounts ?? [])
    .filter(({ Type }) => Type === 'volume' || Type === 'bind')
    .map(({ Type, Name, Source, Destination, RW }) => ({
      type: Type,
      source: Name || Source,
      target: Destination,
      read_only: !RW,
    })),
  ports: [...new Set((Ports ?? []).flatMap(({ Type, PublicPort }) => (PublicPort ? `${Type}/${PublicPort}` : [])))],
});
