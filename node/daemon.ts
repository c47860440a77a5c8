/**
 * swarmd on one host: its membership in a swarm (which runs the agent and, on a manager node, the manager), and the
 * servers through which users reach it. Each of these is a "part": a component with `start` and `stop`. This class
 * lists the parts, and so defines the order in which they start and stop. Stopping the daemon never stops containers.
 */
import type { StopReason } from '../agent/agent.js';
import { swarmError } from '../lib/errors.js';
import { getWebUiPublicAddress } from '../model/access/web-ui-flags.js';
import { toOwnListeners } from '../model/node/listeners.js';
import { FaultTracker } from '../agent/faults.js';
import { AddressRestarter } from './daemon/address-restarter.js';
import { ControlSocket } from './daemon/control-socket.js';
import { createDockerApiPart, createSocketFoldersPart, type DockerApiPart } from './daemon/docker-api.js';
import type { LocalNodeApi } from './daemon/local-service.js';
import { createMetricsPart } from './daemon/metrics.js';
import type { SwarmdOptions } from './daemon/options.js';
import { createWebUiPart } from './daemon/web-ui.js';
import { buildLocalStatus } from './daemon/status.js';
import { createFollowRunner } from './follow/runner.js';
import { createMembershipCommands } from './membership/commands.js';
import { HostMembership } from './membership/membership.js';
import { composeInOrder, type LifecyclePart } from './parts.js';

export class Daemon {
  readonly #parts: Required<LifecyclePart>;

  /**
   * Resumes the membership in the state directory if possible, then serves the control socket. Throws ADDRESS_IN_USE,
   * and STATE_DAMAGED for the agent's state.
   */
  static async start(options: SwarmdOptions): Promise<Daemon> {
    const daemon = new Daemon(options);
    await daemon.#parts.start();
    return daemon;
  }

  private constructor(options: SwarmdOptions) {
    const { dockerApi, page: webUi, version, clock } = options;
    /**
     * Collects this daemon's lasting problems, such as a port that it cannot open. The agent sends them to the
     * managers, which raise alerts.
     */
    const faults = new FaultTracker({ clock, onChange: () => membership.member?.reportDescription() });
    const followRunner = createFollowRunner(options, {
      serveControl: (socket, caller) => controlSocket.serve(socket, caller),
      createDockerServer: (caller) => dockerApiPart.createServer(caller),
    });
    /** In its options, `apiAt` is the TCP address of the Docker API, and `pageAt` that of the web UI. */
    const membership: HostMembership = new HostMembership({
      ...options,
      faults,
      followRunner,
      engineAddr: dockerApi?.engine,
      dockerSocket: dockerApi?.socket,
      apiAt: dockerApi?.at,
      pageAt: webUi && getWebUiPublicAddress(webUi),
      listeners: toOwnListeners({ '--api': dockerApi?.at, '--ui': webUi?.at, '--metrics': options.metricsAt }),
    });
    /** Restarts the agent and the manager when the host has a new IP address. */
    const addressRestarter = new AddressRestarter(membership);
    const localApi: LocalNodeApi = {
      ...createMembershipCommands(membership),
      status: () => ({ version, ...buildLocalStatus(membership, addressRestarter.notice) }),
      isPublished: (at) => membership.member?.isPublished(at) ?? false,
      findLogRedaction: (containerId) => {
        if (!membership.member) throw swarmError('LOG_WITHHELD', {});
        return membership.member.findLogRedaction(containerId);
      },
    };
    const controlSocket: ControlSocket = new ControlSocket(options, membership, localApi);
    const dockerApiPart: DockerApiPart = createDockerApiPart(options, membership, localApi, controlSocket, faults);

    // Started top to bottom, stopped in reverse. To add a part, create a file in daemon/, and list it here.
    this.#parts = composeInOrder([
      createSocketFoldersPart(options),
      { start: () => followRunner?.removeLeftovers() },
      { stop: () => controlSocket.close() }, // closed after the membership stops, so streams get a reason
      membership,
      { start: () => controlSocket.listen() }, // after the membership, or commands see "not in a swarm"
      dockerApiPart,
      createMetricsPart(options, membership, faults),
      createWebUiPart(options, membership, faults),
      addressRestarter,
    ]);
  }

  /** Stops serving and closes everything. Containers keep running. */
  async stop(reason?: StopReason): Promise<void> {
    await this.#parts.stop(reason);
  }
}
