/**
 * Reports the Docker Compose projects on this node's engine to the managers, so that the preview of a stack deploy (its
 * plan) can warn about them. Changes nothing.
 */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import type { EngineClient } from '../../engine/client.js';
import { classifyOwnContainer, type ListedContainer } from '../../engine/own-containers.js';
import type { ComposeContainer } from '../../proto/gen/swarm/v1/ComposeContainer.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { NodeCallHandlers } from './calls.js';

const PROJECT_LABEL = 'com.docker.compose.project';
const WORKING_DIR_LABEL = 'com.docker.compose.project.working_dir';
const SERVICE_LABEL = 'com.docker.compose.service';
const VOLUME_LABEL = 'com.docker.compose.volume';
/**
 * Only containers that Compose has created have this label. The project and service labels are not enough, since
 * containers inherit them from images that Compose has built.
 */
const CONFIG_HASH_LABEL = 'com.docker.compose.config-hash';

interface ListedComposeContainer extends ListedContainer {
  Mounts: { Type: string; Name?: string; Source: string; Destination: string; RW: boolean }[] | null;
  Ports: { Type: string; PublicPort?: number }[] | null;
}

export function createComposeHandlers(engine: Pick<EngineClient, 'get'>): NodeCallHandlers<'compose-projects'> {
  return {
    'compose-projects': async ({ volumes: requestedVolumes }) => {
      const [containers, { Volumes }] = await Promise.all([
        engine.get<ListedComposeContainer[]>('/containers/json', {
          all: true,
          filters: { label: [PROJECT_LABEL, CONFIG_HASH_LABEL] },
        }),
        // Without the filter, the engine would wait for its volume plugins.
        engine.get<{ Volumes: EngineVolume[] | null }>('/volumes', { filters: { driver: ['local'] } }),
      ]);
      const volumes = Volumes ?? [];
      /** Leaves out the containers that this orchestrator has created. */
      const composeContainers = containers.filter((container) => classifyOwnContainer(container) === undefined);
      return {
        projects: groupIntoProjects(composeContainers, volumes),
        existing: requestedVolumes.filter((name) => volumes.some(({ Name }) => Name === name)),
      };
    },
  };
}

/** Groups containers and volumes by their Compose project. `node` stays empty: the manager fills in the node's name. */
function groupIntoProjects(
  containers: readonly ListedComposeContainer[],
  volumes: readonly EngineVolume[],
): ComposeProject[] {
  const names = new Set([...containers, ...volumes].flatMap(({ Labels }) => Labels?.[PROJECT_LABEL] ?? []));
  return [...names].map((name) => {
    const projectContainers = containers.filter(({ Labels }) => Labels[PROJECT_LABEL] === name);
    return {
      name,
      node: '',
      folder: projectContainers[0]?.Labels[WORKING_DIR_LABEL] ?? '',
      containers: projectContainers.map(toComposeContainer),
      volumes: volumes
        .filter(({ Labels }) => Labels?.[PROJECT_LABEL] === name)
        .map(({ Name, Labels }) => ({ name: Name, key: Labels?.[VOLUME_LABEL] ?? '' })),
    };
  });
}

const toComposeContainer = ({ Labels, State, Mounts, Ports }: ListedComposeContainer): ComposeContainer => ({
  service: Labels[SERVICE_LABEL] ?? '',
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
