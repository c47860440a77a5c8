/**
 * One host's daemon: its membership in a swarm, and the servers through which users reach it. Each of these is a Part,
 * a component with `start` and `stop` (parts.ts).
 *
 * Owns: the list of parts, and so the order in which they start and stop.
 * Never: stops containers when the daemon stops.
 */
import type { StopReason } from '../agent/agent.js';
import { publicAddress } from '../model/access/page-flags.js';
import { listenersAt } from '../model/node/listeners.js';
import { Faults } from '../agent/faults.js';
import { AddressRestarter } from './daemon/address-restarter.js';
import { ControlSocket } from './daemon/control-socket.js';
import { dockerApiServer, dockerSocketFolders } from './daemon/docker-api.js';
import type { LocalNodeApi } from './daemon/local-service.js';
import { metricsServer } from './daemon/metrics.js';
import type { DaemonOptions } from './daemon/options.js';
import { pageServer } from './daemon/page.js';
import { statusOf } from './daemon/status.js';
import { membershipCommands } from './membership/commands.js';
import { Membership } from './membership/membership.js';
import { inOrder, type Part } from './parts.js';

export class Daemon {
  readonly #parts: Required<Part>;

  /**
   * Resumes the membership in the state directory if possible, then serves the control socket. Throws ADDRESS_IN_USE,
   * and STATE_DAMAGED for the agent's state.
   */
  static async start(options: DaemonOptions): Promise<Daemon> {
    const daemon = new Daemon(options);
    await daemon.#parts.start();
    return daemon;
  }

  private constructor(options: DaemonOptions) {
    const { dockerApi, page, version, clock } = options;
    const faults = new Faults({ clock, onChange: () => membership.member?.describe() });
    const membership: Membership = new Membership({
      ...options,
      faults,
      engineAddr: dockerApi?.engine,
      dockerSocket: dockerApi?.socket,
      apiAt: dockerApi?.at,
      pageAt: page && publicAddress(page),
      listeners: listenersAt({ '--api': dockerApi?.at, '--ui': page?.at, '--metrics': options.metricsAt }),
    });
    const address = new AddressRestarter(membership);
    const host: LocalNodeApi = {
      ...membershipCommands(membership),
      status: () => ({ version, ...statusOf(membership, address.notice) }),
      isPublished: (at) => membership.member?.isPublished(at) ?? false,
    };
    const control = new ControlSocket(options, membership, host);

    // Started top to bottom, stopped in reverse. To add a part, create a file in daemon/, and list it here.
    this.#parts = inOrder([
      dockerSocketFolders(options),
      { stop: () => control.close() }, // stops after the membership, so open streams get a reason
      membership,
      { start: () => control.listen() }, // starts after it, so no command finds the host inactive
      dockerApiServer(options, membership, host, control, faults),
      metricsServer(options, membership, faults),
      pageServer(options, membership, faults),
      address,
    ]);
  }

  /** Stops serving and closes everything. Containers keep running. */
  async stop(reason?: StopReason): Promise<void> {
    await this.#parts.stop(reason);
  }
}
