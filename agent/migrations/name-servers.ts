/**
 * Finds the upstream servers of running tasks. The containers of early versions list only our gateway as their name
 * server, which cannot be changed while they run. For those, the node queries all servers itself.
 */
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import { splitUpstreams, type SplitUpstreams, type TaskNameServers } from '../network/dns/upstreams.js';

export class TaskUpstreamCache {
  readonly #servers: TaskNameServers;
  readonly #log: Log;
  /** By task: whether its container has servers besides our gateway. That never changes. */
  readonly #hasExtraServers = new Map<string, Promise<boolean>>();

  constructor(servers: TaskNameServers, log: Log) {
    this.#servers = servers;
    this.#log = log;
  }

  /** Never rejects. If the container cannot be inspected, it is assumed to list the extra servers. */
  async getUpstreams(taskId: string, networks: readonly NodeNetwork[]): Promise<SplitUpstreams> {
    const split = splitUpstreams(this.#servers.specified(taskId), networks);
    if (split.byEngine.length === 0 || (await (this.#hasExtraServers.get(taskId) ?? this.#inspect(taskId))))
      return split;
    return { byNode: [...split.byNode, ...split.byEngine], byEngine: [] };
  }

  #inspect(taskId: string): Promise<boolean> {
    for (const id of this.#hasExtraServers.keys())
      if (this.#servers.specified(id).length === 0) this.#hasExtraServers.delete(id);
    const hasExtraServers = this.#servers.ofContainer(taskId).then(
      (servers) => servers.length > 1,
      (error: unknown) => {
        this.#log.debug({ task: taskId, err: getErrorMessage(error) }, 'cannot read the name servers of a container');
        this.#hasExtraServers.delete(taskId);
        return true;
      },
    );
    this.#hasExtraServers.set(taskId, hasExtraServers);
    return hasExtraServers;
  }
}
