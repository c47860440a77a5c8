/** Asks the nodes what their engines have besides the cluster's objects. Nodes that do not answer at once are left out. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { inTime } from '../../../lib/within.js';
import { nodeName } from '../../../model/node/name.js';
import type { CallName, RequestOf, ResultOf } from '../../../model/volume/calls/calls.js';
import type { FindComposeProjectsRequest } from '../../../proto/gen/swarm/v1/FindComposeProjectsRequest.js';
import type { FindComposeProjectsResponse } from '../../../proto/gen/swarm/v1/FindComposeProjectsResponse.js';
import type { FindImageVolumesRequest } from '../../../proto/gen/swarm/v1/FindImageVolumesRequest.js';
import type { FindImageVolumesResponse } from '../../../proto/gen/swarm/v1/FindImageVolumesResponse.js';
import type { ListAnonymousVolumesRequest } from '../../../proto/gen/swarm/v1/ListAnonymousVolumesRequest.js';
import type { ListAnonymousVolumesResponse } from '../../../proto/gen/swarm/v1/ListAnonymousVolumesResponse.js';
import type { Node } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { Store } from '../../store/types.js';
import { canBeAsked } from './survey.js';

interface Options {
  store: Pick<Store, 'view'>;
  callNode: CallNode;
  clock: Clock;
}

export class NodeFindings {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  async composeProjects(
    request: FindComposeProjectsRequest,
    signal: AbortSignal,
  ): Promise<FindComposeProjectsResponse> {
    const ms = request.is_quick ? limits.findings_quick_ms : limits.findings_ms;
    const answers = await this.#ask('compose-projects', { volumes: request.volumes }, { ms, signal });
    return {
      projects: answers.flatMap(({ node, projects }) => projects.map((one) => ({ ...one, node: nodeName(node) }))),
      existing_volumes: [...new Set(answers.flatMap(({ existing }) => existing))],
    };
  }

  async imageVolumes({ images }: FindImageVolumesRequest, signal: AbortSignal): Promise<FindImageVolumesResponse> {
    const answers = await this.#ask('image-volumes', { images }, { signal });
    return { images: [...new Map(answers.flatMap(({ images }) => images).map((one) => [one.image, one])).values()] };
  }

  async anonymousVolumes(
    { services, node_ids }: ListAnonymousVolumesRequest,
    signal: AbortSignal,
  ): Promise<ListAnonymousVolumesResponse> {
    const among = new Set(node_ids.length > 0 ? node_ids : services.flatMap((name) => this.#nodesOf(name)));
    const answers = await this.#ask('anonymous-volumes', services.length > 0 ? { services } : {}, { among, signal });
    return { volumes: answers.flatMap(({ node, volumes }) => volumes.map((one) => ({ ...one, node_id: node.id }))) };
  }

  #nodesOf(service: string): string[] {
    const { services, tasks } = this.#options.store.view;
    const id = services.byName(service)?.id;
    const own = id === undefined ? [] : [...tasks.byService(id)];
    return own.filter(({ status }) => status.state === 'running').map(({ node_id }) => node_id);
  }

  /** `among`: ids of nodes. The oldest are asked first, since a swarm begins on the server that ran Compose. */
  async #ask<Name extends CallName>(
    name: Name,
    request: RequestOf<Name>,
    { among, ms = limits.findings_ms, signal }: { among?: ReadonlySet<string>; ms?: Millis; signal: AbortSignal },
  ): Promise<(ResultOf<Name> & { node: Node })[]> {
    const { store, callNode, clock } = this.#options;
    const nodes = [...store.view.nodes.values()]
      .filter((node) => canBeAsked(node) && (among?.has(node.id) ?? true))
      .sort((a, b) => a.created_at.localeCompare(b.created_at))
      .slice(0, limits.findings_nodes_max);
    const late = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
    const answers = await inTime(clock, { ms, late, signal }, (over) =>
      Promise.all(
        nodes.map(async (node) => {
          try {
            return [{ ...(await callNode(node.id, name, request, { signal: over })), node }];
          } catch (error) {
            if (error instanceof SwarmError) return [];
            throw error;
          }
        }),
      ),
    );
    return answers.flatMap((some) => some);
  }
}
