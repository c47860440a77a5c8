/** Opens ssh connections to the hosts that one command works on, and closes them when the command is done. */
import type { Node } from '../../proto/types.js';
import type { App } from '../app.js';
import { callUnary } from '../call.js';
import type { Machine } from '../endpoint/route.js';
import { parseSshAddress, SshHost } from '../remote/ssh.js';
import { getSshAddress } from './address.js';
import { ManagedHost, createSshHost } from './host.js';
import { loadInstallerKit, type InstallerKit } from './packages.js';
import { createLocalShell } from './shell.js';

export class HostPool {
  /** The id of the node that the command talks to. */
  readonly connectedNodeId: string;
  readonly #app: App;
  /**
   * How the command reaches the host of the connected node: locally, or over SSH (`ssh` is set). Undefined if the
   * command reaches the node over TLS.
   */
  readonly #machine: Machine | undefined;
  /**
   * The installer program that is uploaded to hosts, and the place from which they get Node.js. It is loaded up front,
   * because an upgrade of the local host moves the files of this running CLI.
   */
  readonly #installerKit: InstallerKit;
  readonly #connections: SshHost[] = [];

  private constructor(app: App, connectedNodeId: string, machine: Machine | undefined) {
    this.#app = app;
    this.connectedNodeId = connectedNodeId;
    this.#machine = machine;
    this.#installerKit = loadInstallerKit(app.io);
  }

  /**
   * Runs `work` with a pool, and closes all of its connections afterwards. Throws NOT_BUNDLED if this command does not
   * run from a built package, and so has no installer.
   */
  static async use<T>(app: App, work: (hosts: HostPool) => Promise<T>): Promise<T> {
    const { node_id } = await callUnary(app.local, 'GetStatus', {});
    const hosts = new HostPool(app, node_id, app.endpoint.machineInUse);
    try {
      return await work(hosts);
    } finally {
      for (const connection of hosts.#connections) connection.close();
    }
  }

  /** The id of the node on whose host the command runs. Undefined if the command is connected to a remote host. */
  get localNodeId(): string | undefined {
    return this.#machine && !this.#machine.ssh ? this.connectedNodeId : undefined;
  }

  /** Returns the host at an SSH address. Throws INVALID_FIELD. */
  openAddress(address: string): ManagedHost {
    const ssh = new SshHost(parseSshAddress(address), this.#app.io.env);
    this.#connections.push(ssh);
    return createSshHost(ssh, this.#installerKit);
  }

  /** Returns a node's host. Throws INVALID_FIELD if the node's SSH label is malformed. */
  openNode(node: Node): ManagedHost {
    const machine = this.#machine;
    if (!machine || node.id !== this.connectedNodeId)
      return this.openAddress(getSshAddress(node, machine?.ssh?.address));
    if (machine.ssh) return createSshHost(machine.ssh, this.#installerKit);
    return new ManagedHost('this host', createLocalShell(this.#app.io.env), machine.socket, this.#installerKit);
  }
}
