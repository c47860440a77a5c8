/** Asks the nodes what their engines have besides the cluster's objects: Compose projects and anonymous volumes. */
import { limits } from '../../../lib/limits.js';
import { getNodeName } from '../../../model/node/name.js';
import type { FindComposeProjectsRequest } from '../../../proto/gen/swarm/v1/FindComposeProjectsRequest.js';
import type { FindComposeProjectsResponse } from '../../../proto/gen/swarm/v1/FindComposeProjectsResponse.js';
import type { ListAnonymousVolumesRequest } from '../../../proto/gen/swarm/v1/ListAnonymousVolumesRequest.js';
import type { ListAnonymousVolumesResponse } from '../../../proto/gen/swarm/v1/ListAnonymousVolumesResponse.js';
import { pollNodes, type NodePollOptions } from './poll-nodes.js';

export class EngineInventory {
  readonly #options: NodePollOptions;

  constructor(options: NodePollOptions) {
    this.#options = options;
  }

  /** Also reports which of `request.volumes` exist in any engine. With `is_quick`, it waits less for slow nodes. */
  async findComposeProjects(
    request: FindComposeProjectsRequest,
    signal: AbortSignal,
  ): Promise<FindComposeProjectsResponse> {
    const ms = request.is_quick ? limits.findings_quick_ms : limits.findings_ms;
    const answers = await pollNodes(this.#options, 'compose-projects', { volumes: request.volumes }, { ms, signal });
    return {
      projects: answers.flatMap(({ node, projects }) => projects.map((one) => ({ ...one, node: getNodeName(node) }))),
      existing_volumes: [...new Set(answers.flatMap(({ existing }) => existing))],
    };
  }

  /** Asks the nodes in `node_ids`, or if there are none, the nodes on which tasks of `services` run. */
  async listAnonymousVolumes(
    { services, node_ids }: ListAnonymousVolumesRequest,
    signal: AbortSignal,
  ): Promise<ListAnonymousVolumesResponse> {
    const among = new Set(node_ids.length > 0 ? node_ids : services.flatMap((name) => this.#listRunningNodeIds(name)));
    const answers = await pollNodes(this.#options, 'anonymous-volumes', services.length > 0 ? { services } : {}, {
      among,
      signal,
    });
    return { volumes: answers.flatMap(({ node, volumes }) => volumes.map((one) => ({ ...one, node_id: node.id }))) };
  }

  #listRunningNodeIds(service: string): string[] {
    const { services, tasks } = this.#options.store.view;
    const id = services.byName(service)?.id;
    const serviceTasks = id === undefined ? [] : [...tasks.byService(id)];
    return serviceTasks.filter(({ status }) => status.state === 'running').map(({ node_id }) => node_id);
  }
}
