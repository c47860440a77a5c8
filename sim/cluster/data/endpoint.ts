/** The daemon's sockets as a simulated command finds them. Nothing reaches a socket of the real machine. */
import { duplexPair, type Duplex } from 'node:stream';
import { Endpoint } from '../../../cli/endpoint/endpoint.js';
import type { Cluster } from '../cluster.js';
import type { Surroundings } from '../surroundings.js';

/** Commands call the managers directly, and ask the Docker API only for the volumes of a node. */
export class SimulatedEndpoint extends Endpoint {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;

  constructor(cluster: Cluster, around: Surroundings, ...parameters: ConstructorParameters<typeof Endpoint>) {
    super(...parameters);
    this.#cluster = cluster;
    this.#around = around;
  }

  override open(): Promise<Duplex> {
    const [client, server] = duplexPair();
    server.once('data', (request: Buffer) => {
      const [status, body] = this.#answer(request.toString());
      const text = JSON.stringify(body);
      const headers = `Content-Type: application/json\r\nContent-Length: ${text.length}\r\nConnection: close`;
      server.end(`HTTP/1.1 ${status}\r\n${headers}\r\n\r\n${text}`);
    });
    return Promise.resolve(client);
  }

  #answer(request: string): [status: string, body: object] {
    const [, nodeId] = /^GET \S*\/node\/(\w+)\/volumes\b/.exec(request) ?? [];
    if (nodeId === undefined) this.#around.onFatal('a command', new Error(`no model answers ${request}`));
    const host = this.#cluster.members.find(({ id }) => id === nodeId);
    if (!host || !this.#cluster.isConnected(host))
      return ['503 Service Unavailable', { message: `node ${nodeId} does not answer` }];
    return ['200 OK', { Volumes: [...host.disk.volumes].map(([Name, { labels }]) => ({ Name, Labels: labels })) }];
  }
}
